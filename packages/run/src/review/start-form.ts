/** All that an owner chooses on the home screen, and the request that it stands for. */
import type { RunConfig, TextSettings } from '@murmuration/base';
import { keepColumns, type Peer, saveConfig, settledPatterns, upgrade } from '@murmuration/peer';
import { openStore } from '@murmuration/store';
import type { PeerRequest } from '../create/request.ts';
import { settingsOf } from '../run-of.ts';
import { join, train } from '../train/open-training.ts';
import { savedIn, startPeer } from '../train/start-peer.ts';

/** Columns, speaker and mail. `null` removes a saved choice. */
export type Reading = Pick<PeerRequest, keyof TextSettings>;

/** Without `link` and `model`, it changes the data of the run in a data directory. */
export interface StartForm {
  readonly link?: string | undefined;
  readonly model?: string | undefined;
  readonly name?: string | undefined;
  readonly nickname?: string | undefined;
  readonly data: readonly string[];
  /** Replaces the saved exclusions. */
  readonly exclude: readonly string[];
  readonly reading?: Reading | undefined;
  readonly choice: 'style' | 'facts' | 'privacy';
  /** Absent: as the commands decide. */
  readonly rendezvous?: boolean | undefined;
  /** As `--always-on`. */
  readonly alwaysOn?: boolean | undefined;
}

export function savedForm(directory: string): StartForm {
  const { data = [], exclude = [], privacy, memorize, nickname, rendezvous, alwaysOn } = savedIn(directory);
  const choice = privacy ? 'privacy' : memorize ? 'facts' : 'style';
  return { data, exclude, choice, nickname: nickname ?? undefined, rendezvous, alwaysOn };
}

export const requestOf = (
  { data, exclude, reading, choice, nickname, rendezvous, alwaysOn }: StartForm,
  { directory, privacy }: PeerRequest,
): PeerRequest => ({
  directory,
  data: [...data],
  exclude: ['none', ...exclude],
  ...reading,
  confirmData: true,
  nickname: nickname || null,
  ...(rendezvous !== undefined && { rendezvous }),
  ...(alwaysOn !== undefined && { alwaysOn }),
  ...(privacy ? { privacy } : { memorize: choice === 'facts' }),
});

/**
 * A peer saves new data only once they have worked. Until then, no command or service may resume with what the form withdraws.
 * The peer must be stopped.
 */
export function saveWithdrawals(form: StartForm, { directory, privacy }: PeerRequest): void {
  const saved = savedIn(directory);
  if (!saved.data?.length) return;
  const { exclude } = settledPatterns(form, saved);
  using store = openStore({ directory });
  upgrade(store);
  keepColumns(store, { data: [...form.data] });
  saveConfig(store, {
    data: privacy && !saved.privacy ? [] : saved.data.filter((path) => form.data.includes(path)),
    ...(exclude && { exclude }),
    ...form.reading,
    ...(form.choice === 'style' && { memorize: false }),
    ...(form.rendezvous === false && { rendezvous: false }),
  });
}

/** Absent until the directory has a run's settings. */
export const storedRun = (directory: string): Promise<RunConfig | undefined> =>
  settingsOf(directory).catch(() => undefined);

/** `privacy` in `base` is that of the form's review. */
export async function startWith(form: StartForm, base: PeerRequest): Promise<Peer> {
  const { link, model, name } = form;
  const request = { ...base, ...requestOf(form, base) };
  if (link) return (await join(link, request)).peer;
  if (await storedRun(base.directory)) return startPeer(request);
  return (await train({ ...request, model, name: name || undefined })).peer;
}
