import type { Connection, Heard } from './connection.ts';
import type { ChatState } from './overview/use-chat.ts';
import type { Words } from './words.ts';

export interface ViewProps {
  readonly heard: Heard & Required<Pick<Heard, 'picture'>>;
  readonly words: Words;
  readonly connection: Connection;
  /** Outlives a change of the tab. */
  readonly chat: ChatState;
}

/** Whether the run only sums statistics. */
export const isStudy = ({ heard: { picture } }: ViewProps): boolean =>
  picture.status?.secure?.training === false || picture.profile?.task === 'statistics';
