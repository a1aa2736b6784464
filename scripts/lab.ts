/** Compares training recipes on production engines: see lab/README.md. */
import { experimentOf, usage } from './lab/command-line.ts';
import { runExperiment } from './lab/experiment.ts';
import { tableOf } from './lab/table.ts';
import { processorName } from './processor.ts';

async function main(args: readonly string[]): Promise<void> {
  if (args.length === 0 || args.includes('--help')) return console.log(usage);
  const experiment = experimentOf(args);
  const { job, source, seeds, isJson, trains } = experiment;
  const { metric, arms } = await runExperiment(experiment, console.error);
  console.log(
    isJson
      ? JSON.stringify({ job, ...source, seeds, metric, processor: processorName(), arms })
      : tableOf(metric, arms),
  );
  if (trains && arms.some(({ trials }) => trials.includes(null)))
    throw new Error('Some trials failed; their errors are above. The same command tries them again.');
}

await main(process.argv.slice(2)).catch((error: Error) => {
  console.error(error.message);
  process.exitCode = 1;
});
