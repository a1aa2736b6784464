/** onnxruntime's profiles, which show where each node of a graph has run. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { InferenceSession } from 'onnxruntime-node';

export interface Profile {
  /** Loads a session with further options, and keeps it. */
  record(
    load: (options: InferenceSession.SessionOptions) => Promise<InferenceSession>,
  ): Promise<InferenceSession>;
  /** Ends the recording. The operators of which a node has run on the CPU, and on another device. */
  operators(): { readonly onCpu: readonly string[]; readonly onDevice: readonly string[] };
}

interface ProfileEvent {
  readonly args?: { readonly op_name?: string; readonly provider?: string };
}

/** `folder` must be empty. */
export function createProfile(folder: string): Profile {
  const sessions: InferenceSession[] = [];
  return {
    async record(load) {
      const session = await load({
        enableProfiling: true,
        profileFilePrefix: join(folder, `${sessions.length}`),
      });
      sessions.push(session);
      return session;
    },
    operators() {
      for (const session of sessions) session.endProfiling();
      const [onCpu, onDevice] = [new Set<string>(), new Set<string>()];
      for (const file of readdirSync(folder))
        for (const { args } of JSON.parse(readFileSync(join(folder, file), 'utf8')) as ProfileEvent[])
          if (args?.op_name && args.provider)
            (args.provider === 'CPUExecutionProvider' ? onCpu : onDevice).add(args.op_name);
      return { onCpu: [...onCpu].sort(), onDevice: [...onDevice].sort() };
    },
  };
}
