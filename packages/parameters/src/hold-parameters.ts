import { type Cid, EngineError, nameVector } from '@murmuration/base';
import { BoundedCache } from './bounded-cache.ts';
import { executionsMax } from './defaults.ts';
import type { Blobs, DeltaReader, SaidMoments } from './delta-reader.ts';
import { type ExecutionResult, executeBlock } from './execution.ts';
import {
  applyBlock,
  expire,
  type Head,
  installParameters,
  rewindParameters,
  settleBlock,
  undoBlock,
} from './parameters.ts';
import type { ExecutionInput, ReplicatedParameters } from './replicated-parameters.ts';
import { keepingStatistics } from './running-statistics.ts';

/** An interface whose methods return their results directly. */
export type Synchronous<Calls> = {
  readonly [Call in keyof Calls]: Calls[Call] extends (...given: infer Given) => infer Result
    ? (...given: Given) => Awaited<Result>
    : never;
};

/** Where θ is kept as files. Reading throws `EngineError` `bad-snapshot` unless the bytes are `tensors`. */
export interface ParameterFiles {
  /** Returns the file's path. */
  writeSnapshot(values: Float32Array, height: number, tensors: Cid): string;
  readSnapshot(path: string, length: number, tensors: Cid): Float32Array;
  writeFork(values: Float32Array): void;
  readFork(length: number, tensors: Cid): Float32Array;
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

/** `ReplicatedParameters` over a head. Where the head has a part of θ, every `tensors` is the name of that part. */
export function holdParameters(components: ParametersComponents): Synchronous<ReplicatedParameters> {
  const { reader, files, onMoved, save } = components;
  /** From `execute`, for `apply`; valid until θ moves on. */
  const results = new BoundedCache<ExecutionResult>(executionsMax);

  function resultOf(execution: ExecutionInput, blobs: Blobs): ExecutionResult {
    const key = JSON.stringify(execution);
    const result = results.get(key) ?? executeBlock(components.head(), reader, execution, blobs);
    results.set(key, result, 1);
    return result;
  }

  function replaced(): void {
    results.clear();
    onMoved();
    save();
  }

  return {
    validate: (blob, expected) => reader.validate(blob, expected),
    execute: (execution, blobs) => resultOf(execution, blobs).tensors,
    apply(block, execution, blobs, own, carried = false) {
      const head = components.head();
      const { parent, height } = execution;
      if (parent !== head.position.block)
        throw new EngineError(
          `apply: expected a child of the head ${head.position.block}, got one of ${parent}`,
          { code: 'unknown-parent', block, parent, head: head.position.block },
        );
      const { after } = resultOf(execution, blobs);
      results.clear();
      reader.noteBlock(execution);
      const ours = new Set([...own, ...head.sent.map(({ delta }) => delta.blob)]);
      const { moments, ...read } = reader.readBlock(head, execution, blobs, ours);
      if (!own.every((blob) => read.own.some((input) => input.blob === blob)))
        throw new EngineError(`apply: own blobs ${own.join(', ')} are not all among the inputs`, {
          code: 'missing-blob',
          own,
        });
      keepingStatistics(head, reader.run, () =>
        applyBlock(head, { position: { block, height }, after, carried, ...read }),
      );
      onMoved({ height, moments });
    },
    undo(block) {
      undoBlock(components.head(), block);
      onMoved();
    },
    settle: (block) => settleBlock(components.head(), block),
    expire: (blob) => expire(components.head(), blob),
    snapshot() {
      const { parameters, position } = components.head();
      const { cid: tensors, manifest } = nameVector(parameters, reader.hash);
      const path = files.writeSnapshot(parameters, position.height, tensors);
      return { path, ...position, tensors, chunks: manifest.chunks, size: manifest.size };
    },
    install({ path, block, height, tensors, own }) {
      const head = components.head();
      const values = files.readSnapshot(path, head.parameters.length, tensors);
      const taken = head.sent.flatMap(({ delta: { blob }, decoded }) => {
        const clip = own.find((each) => each.blob === blob)?.clip;
        return clip === undefined ? [] : [{ blob, clip, decoded }];
      });
      installParameters(head, values, { block, height }, taken);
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
      rewindParameters(head, files.readFork(head.parameters.length, tensors), { block, height }, carry);
      replaced();
    },
  };
}
