import { second } from '@murmuration/base';
import { type EditionReport, type LimitOptions, limitsChangeOf, partOperations } from '@murmuration/run';
import { exitCodes, stopOnSignals } from '@murmuration/system/command';
import { type Command, Option } from 'commander';
import { announceOption, collect, collectListening, diskOption, nicknameOf } from '../commands/options.ts';
import { printError } from '../print-error.ts';
import { withDownloads } from '../terminal/preparation-view.ts';
import { printable } from '../words/text-width.ts';
import { type PartsOptions, placeOf, withPartsOptions } from './part-options.ts';

interface KeepOptions extends PartsOptions, Pick<LimitOptions, 'disk'> {
  readonly all?: boolean;
  readonly part?: string[];
  readonly listen?: string[];
  readonly announce?: string[];
  readonly nickname?: string;
}

/** What has changed between two looks at the catalog. */
function newsOf(before: EditionReport | undefined, now: EditionReport): readonly string[] {
  const kept = (report: EditionReport | undefined): ReadonlySet<string> =>
    new Set(
      report?.parts
        .filter(({ isHere }) => isHere)
        .map(({ name, round }) => `keeping ${name}, round ${round}`),
    );
  const gone = before?.parts.filter(({ runId }) => now.parts.every((part) => part.runId !== runId)) ?? [];
  return [
    ...kept(now).difference(kept(before)),
    ...gone.map(({ name }) => `${name} was withdrawn: deleted its weights`),
  ];
}

const onFull = (): void =>
  printError(
    'Warning: no room for more parts: the disk is nearly full, or the size limit is reached. Stored parts are still served. Free some space, or raise `murmur limits --disk`.',
  );

const onWithdrawn = (name: string): void => printError(`Warning: skipping ${name}, which was withdrawn.`);

async function keep(words: readonly string[], options: KeepOptions): Promise<void> {
  const { part: parts, all, listen, announce, nickname, json } = options;
  const { diskBytesMax } = limitsChangeOf(options);
  const place = placeOf(words, options);
  const { keepParts } = await partOperations();
  const keeper = await withDownloads((onDownload) =>
    keepParts({
      ...place,
      parts,
      all,
      listen,
      announce,
      nickname,
      diskBytesMax,
      onDownload,
      onFull,
      onWithdrawn,
    }),
  );
  const signals = stopOnSignals(keeper.stop);
  let before: EditionReport | undefined;
  function tell(): void {
    const now = keeper.report();
    const news = newsOf(before, now);
    if (json && (now.edition !== before?.edition || news.length > 0))
      console.log(JSON.stringify({ kind: 'edition', ...now }));
    if (!json && !before)
      console.log(
        `${printable(`keeping ${now.name} until you press Ctrl-C. Its link, with this keeper:`)}\n${now.link}`,
      );
    if (!json) for (const line of news) console.log(line);
    before = now;
  }
  tell();
  const timer = setInterval(tell, second);
  try {
    await keeper.finished;
  } finally {
    clearInterval(timer);
    await keeper.stop();
    signals.dispose();
  }
  process.exitCode = exitCodes.success;
}

export function addKeep(part: Command): void {
  withPartsOptions(part.command('keep'))
    .summary('store and serve the parts for others')
    .description(
      "Store the trunk and the offered parts, and serve them while the parts' own peers are offline. A keeper " +
        'trains nothing, follows new offers, and deletes withdrawn parts. Its options are saved for the next start.',
    )
    .option('--part <name>', 'keep only this part; repeatable (default: all, also future ones)', collect)
    .addOption(new Option('--all', 'keep all parts again, after an earlier --part').conflicts('part'))
    .addOption(diskOption())
    .option(
      '--listen <address>',
      'TCP port or multiaddr to listen on; repeatable (default: any free port, and later the same one)',
      collectListening,
    )
    .addOption(announceOption())
    .option('--nickname <name>', "name that others see beside this keeper's id", nicknameOf)
    .addHelpText('after', '\nExample:\n  murmur part keep murmur1… --store library --listen 4151 --disk 20GB')
    .action(keep);
}
