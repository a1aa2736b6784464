/** What reads models is loaded when a chat is opened. */
import type { Chat, ChatOptions } from './chat.ts';
import { openChosenModel } from './chosen-model.ts';

/**
 * Opens a conversation, as `murmur chat` does. Each answer is by the latest certified round; the directory's peer may
 * be running. Throws `RunError` `bad-option`, and as `openNewestModel`.
 *
 * @example
 * const chat = await openChat({ directory: 'my-run' });
 * console.log(await chat.ask('Where is our cabin?'));
 */
export async function openChat(options: ChatOptions): Promise<Chat> {
  const { createChat } = await import('./model-chat.ts');
  return createChat(await openChosenModel(options, { lookEveryMs: 0 }), options);
}
