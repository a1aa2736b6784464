import { useEffect, useState } from 'preact/hooks';
import type { ViewProps } from '../view-props.ts';

/**
 * An action's answer, asked for when a view opens and again when `version` changes. Absent until it has come, and where the
 * page does not offer the action.
 */
export function useReport<Report>(
  { connection, heard }: ViewProps,
  name: string,
  version?: unknown,
): [Report | undefined, (report: Report) => void] {
  const [report, keep] = useState<Report>();
  const canAsk = heard.picture.does.includes(name);
  useEffect(() => {
    if (canAsk) connection.act<Report>(name, {}).then(keep, () => undefined);
  }, [connection, canAsk, name, version]);
  return [report, keep];
}
