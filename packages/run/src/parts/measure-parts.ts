/** Which part fits some text: the one with the lowest loss on a sample of it. */
import { type FileSettings, KiB, type TextSettings, textSettingsOf } from '@murmuration/base';
import { editionOf, type KeptState, keptState, PartsError, trunkName } from '@murmuration/peer';
import { withOffline } from '../use/use-model.ts';
import type { PartsAccess } from './parts-access.ts';

export interface MeasureOptions extends TextSettings, FileSettings {
  readonly directory: string;
  /** Data paths, each evaluated separately. */
  readonly data: readonly string[];
  readonly threads?: number | undefined;
  /** Called before each part is measured. */
  readonly onPart?: ((name: string) => void) | undefined;
}

/** Bits per byte on each of the data, by the name of the part. */
export type PartLosses = ReadonlyMap<string, readonly number[]>;

/** Some seconds for each part of a small model. Parts of different languages differ by far more than this sample's noise. */
const sampleBytes: number = 8 * KiB;

/**
 * Measures the trunk alone, the offered parts that can be had, and the newest round of the directory's own part, which
 * stands for its offer.
 */
export async function measureParts(access: PartsAccess, options: MeasureOptions): Promise<PartLosses> {
  const { directory, data, threads, onPart, exclude, include } = options;
  const named: TextSettings = Object.fromEntries(
    Object.entries(textSettingsOf(options)).filter(([, value]) => value !== ''),
  );
  await access.haveTrunk();
  const losses = new Map<string, readonly number[]>();
  return withOffline(
    { directory, isReader: true, exclude, include, ...(threads && { threads }) },
    async ({ engine, run, store, install }) => {
      async function measure(name: string): Promise<void> {
        onPart?.(name);
        const settings = { ...named, bytesMax: sampleBytes };
        const measured: number[] = [];
        for (const path of data)
          measured.push((await engine.evaluate({ ...settings, data: [path] })).bitsPerByte as number);
        losses.set(name, measured);
      }
      const { parts } = editionOf(access.catalog);
      const own = parts.find(({ runId }) => runId === store.runId);
      if (run.partOf) await measure(own?.name ?? run.name);
      await install(keptState(store, run, { modelPart: trunkName }) as KeptState);
      await measure(trunkName);
      for (const part of parts.filter((each) => each !== own && access.isAvailable(each))) {
        const path = await access.havePart(part).catch((error: unknown) => {
          if (!(error instanceof PartsError)) throw error;
        });
        if (path === undefined) continue;
        await install({ ...part.state, path });
        await measure(part.name);
      }
      return losses;
    },
  );
}

/** The name of the part that fits each of the data best. */
export const fittingParts = (losses: PartLosses): readonly string[] =>
  (losses.get(trunkName) ?? []).map(
    (_, index) =>
      [...losses].reduce((best, each) =>
        (each[1][index] as number) < (best[1][index] as number) ? each : best,
      )[0],
  );
