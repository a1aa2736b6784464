/**
 * A page in the browser that shows a run as the folder of one of its peers tells it, whether that peer runs or not. It asks
 * no other host for anything.
 *
 * @example
 * const page = await createPage({ directory: 'my-run' });
 * console.log(page.address); // http://127.0.0.1:7645/#…
 * await page.close();
 */
import type { Actions } from './actions.ts';

export type { Actions, ChatMessage, ChatPiece, ChatRequest, ExportChoice, ExportFormat } from './actions.ts';
export { createPage } from './page.ts';
export type { PublicPicture, ShownPicture, Update } from './updates.ts';

export interface PageInit {
  /** The folder of the peer. */
  readonly directory: string;
  /** 127.0.0.1 unless given: only this machine reaches it. */
  readonly host?: string | undefined;
  /** 0 takes a free one; `usualPort` unless given. */
  readonly port?: number | undefined;
  /** Where it was the last time, so that a bookmark finds it; 7645 unless given. The next free one where that is taken. */
  readonly usualPort?: number | undefined;
  /** What the address ends in, and whoever has it may do what the page offers. One is made unless given. */
  readonly key?: string | undefined;
  /**
   * A page for everybody who can reach it: the run and its peers, nothing of this machine, nothing to do. It needs no key.
   */
  readonly isPublic?: boolean | undefined;
  /** What people can do from the page; none on a public one. */
  readonly actions?: Actions | undefined;
  /** Hears why a request got no answer though nothing is wrong with it. */
  onFault?(error: unknown): void;
}

export interface Page {
  /** What to open, key included. */
  readonly address: string;
  close(): Promise<void>;
}
