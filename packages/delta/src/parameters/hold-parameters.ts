import { type Cid, EngineError } from '@murmuration/base';
import { BoundedCache } from './bounded-cache.ts';
import { executionsMax } from './defaults.ts';
import type { Blobs, DeltaReader, SaidMoments } from './delta-reader.ts';
import { blaming, ownIn, type PlannedBlock, planBlock } from './execution.ts';
import {
  applyBlock,
  expire,
  type Head,
  installParameters,
  nameAfter,
  rewindParameters,
  settleBlock,
  takeBack,
  undoBlock,
} from './parameters.ts';
import type { ExecutionInput, ReplicatedParameters } from './replicated-parameters.ts';
import { keepingStatistics } from './running-statistics.ts';
import type { Vector } from './shards/sharded.ts';

/** An interface whose methods return their results directly. */
export type Synchronous<Calls> = {
  readonly [Call in keyof Calls]: Calls[Call] extends (...given: infer Given) => infer Result
    ? (...given: Given) => Awaited<Result>
    : never;
};

/** Where θ is kept as files. Reading throws `EngineError` `bad-snapshot` unless the bytes are `tensors`. */
export interface ParameterFiles {
  /** Returns the file's path. */
  writeSnapshot(values: Vector, height: number, tensors: Cid): string;
  /** The file is open until `use` returns. */
  readSnapshot(path: string, length: number, tensors: Cid, use: (values: Vector) => void): void;
  writeFork(values: Vector): void;
  readFork(length: number, tensors: Cid, use: (values: Vector) => void): void;
}

export interface ParametersComponents {
  /** Asked at each call but `validate`. */
  head(): Head;
  readonly reader: DeltaReader;
  readonly files: ParameterFiles;
  /** θ_local has moved; with an applied block come the second moments in its deltas. */
  onMoved(block?: { readonly height: number; readonly moments: readonly SaidMoments[] }): void;
  /** Makes the head durable, after a change that no block can repeat. */
  save(): void;
}

interface Executed {
  readonly planned: PlannedBlock;
  readonly tensors: Cid;
}

/** `ReplicatedParameters` over a head. */
export function holdParameters(components: ParametersComponents): Synchronous<ReplicatedParameters> {
  const { reader, files, onMoved, save } = components;
  /** From `execute`, for `apply`; valid until θ moves on. */
  const results = new BoundedCache<Executed>(executionsMax);

  function execute(execution: ExecutionInput, blobs: Blobs): Executed {
    const head = components.head();
    const planned = planBlock(head, reader, execution, blobs);
    return {
      planned,
      tensors: blaming(execution, () => nameAfter(head, execution.parent, planned.step).cid),
    };
  }

  function replaced(): void {
    results.clear();
    onMoved();
    save();
  }

  return {
    validate: (blob, expected) => reader.validate(blob, expected),
    execute(execution, blobs) {
      const key = JSON.stringify(execution);
      const result = results.get(key) ?? execute(execution, blobs);
      results.set(key, result, 1);
      return result.tensors;
    },
    apply(block, execution, blobs, own, carried = false) {
      const head = components.head();
      const { parent, height } = execution;
      if (parent !== head.position.block)
        throw new EngineError(
          `apply: expected a child of the head ${head.position.block}, got one of ${parent}`,
          { code: 'unknown-parent', block, parent, head: head.position.block },
        );
      const planned =
        results.get(JSON.stringify(execution))?.planned ?? planBlock(head, reader, execution, blobs);
      results.clear();
      reader.noteBlock(execution);
      const ours = ownIn(planned, new Set([...own, ...head.sent.map(({ delta }) => delta.blob)]));
      if (!own.every((blob) => ours.some((input) => input.blob === blob)))
        throw new EngineError(`apply: own blobs ${own.join(', ')} are not all among the inputs`, {
          code: 'missing-blob',
          own,
        });
      const { step, moments } = planned;
      const change = {
        position: { block, height },
        step,
        carried,
        own: ours,
        mean: head.shift && planned.mean,
      };
      keepingStatistics(head, reader.run, () => blaming(execution, () => applyBlock(head, change)));
      onMoved({ height, moments });
    },
    undo(block) {
      undoBlock(components.head(), block);
      onMoved();
    },
    settle: (block) => settleBlock(components.head(), block),
    expire(blob) {
      if (!reader.run.pools) return expire(components.head(), blob);
      takeBack(components.head(), blob);
      onMoved();
    },
    snapshot() {
      const head = components.head();
      const { parameters, position } = head;
      const { cid: tensors, manifest } = nameAfter(head, position.block);
      const path = files.writeSnapshot(parameters, position.height, tensors);
      return { path, ...position, tensors, chunks: manifest.chunks, size: manifest.size };
    },
    install({ path, block, height, tensors, own }) {
      const head = components.head();
      const taken = head.sent.flatMap(({ delta: { blob }, decoded }) => {
        const clip = own.find((each) => each.blob === blob)?.clip;
        return clip === undefined ? [] : [{ blob, clip, decoded }];
      });
      files.readSnapshot(path, head.parameters.length, tensors, (values) =>
        installParameters(head, values, { block, height }, taken),
      );
      replaced();
    },
    fork(block) {
      const { parameters, position } = components.head();
      if (position.block !== block)
        throw new EngineError(`fork: expected θ of ${block}, it is that of ${position.block}`, {
          code: 'unknown-parent',
          block,
          head: position.block,
        });
      files.writeFork(parameters);
    },
    rewind({ block, height, tensors, carry }) {
      const head = components.head();
      files.readFork(head.parameters.length, tensors, (values) =>
        rewindParameters(head, values, { block, height }, carry),
      );
      replaced();
    },
  };
}
