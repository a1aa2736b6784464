import { editionOf } from '@murmuration/peer';
import { encodeEdition } from '@murmuration/protocol';
import { writeProofFile } from '../audit/proof-file.ts';
import { RunError } from '../errors.ts';
import { type EditionReport, reportOf } from './edition-report.ts';
import { type MeasureOptions, measureParts } from './measure-parts.ts';
import { type PartsAccess, type PartsPlace, withParts } from './parts-access.ts';

/** The options of `listParts`. */
export interface ListOptions extends PartsPlace, Partial<Omit<MeasureOptions, 'directory'>> {
  /** Writes the edition to this file, for `checkEditionFile`. */
  readonly file?: string | undefined;
}

/** The model version that `listParts` found, optionally with each part's loss. */
export interface ListedEdition extends EditionReport {
  /** Other keepers that responded. With none, the edition may be outdated. */
  readonly keepersOnline: number;
  /** Bits per byte on a sample of each of `data`, by the name of the part, and for `trunk`. */
  readonly losses?: Readonly<Record<string, readonly number[]>>;
}

async function writeEdition({ catalog }: PartsAccess, file: string): Promise<void> {
  const offers = await Promise.all(editionOf(catalog).parts.map(({ offer }) => catalog.store.getBlob(offer)));
  if (!offers.every((offer) => offer !== undefined))
    throw new RunError(`An offer in ${catalog.store.directory} is damaged or was just replaced. Try again.`, {
      code: 'bad-file',
    });
  writeProofFile(file, encodeEdition(catalog.trunk.run, offers));
}

/** The newest edition. Only `data` makes it download weights. Throws as `PartsAccess.open`, and as `evaluate`. */
export const listParts = (options: ListOptions): Promise<ListedEdition> =>
  withParts(options, { isAsked: true }, async (access) => {
    const { data, file } = options;
    const losses = data && (await measureParts(access, { ...options, data }));
    const keepers = access.keepers();
    const report = reportOf(access.catalog, keepers);
    if (file !== undefined) await writeEdition(access, file);
    return {
      ...report,
      keepersOnline: keepers.length,
      ...(losses && { losses: Object.fromEntries(losses) }),
    };
  });
