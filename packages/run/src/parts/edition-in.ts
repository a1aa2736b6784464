import { Catalog, savedKeepers } from '@murmuration/peer';
import { type EditionReport, modelLinkOf, reportOf } from './edition-report.ts';

function reading<Result>(directory: string, read: (catalog: Catalog) => Result): Result | undefined {
  const catalog = Catalog.open(directory);
  try {
    return catalog && read(catalog);
  } finally {
    catalog?.close();
  }
}

/** The edition as the directory has it, without any connection. Its keepers are known while its peer runs. */
export const editionIn = (directory: string, isRunning: boolean): Omit<EditionReport, 'link'> | undefined =>
  reading(directory, (catalog) => {
    const { link: _, ...report } = reportOf(catalog, isRunning ? savedKeepers(catalog) : []);
    return report;
  });

export const modelLinkIn = (directory: string): string | undefined => reading(directory, modelLinkOf);
