import { pythonFolder } from '@murmuration/trainer';
import type { Command } from 'commander';

/** What the trainer for PyTorch takes. */
const torchOptions = {
  '--samples N': 'samples per step across all GPUs (text only)',
  '--micro-batch N': 'samples per GPU at a time; fewer use less memory',
  '--device cpu|cuda|mps': 'default: the GPU that PyTorch finds',
  '--precision float32|bf16': 'compute precision; parameters stay in float32',
  '--parallel ddp|fsdp|hsdp': 'replicate the model, shard it, or shard it per node',
  '--checkpoint-activations': 'activation checkpointing: less memory, slower',
  '--compile': 'torch.compile: slower start, faster steps',
  '--model FILE.py': 'your own model code; or auto, graph, transformers',
} as const;

export function addTrainer(program: Command): void {
  program
    .command('trainer')
    .description(
      "Print the path of the PyTorch trainer's Python package, to install it on the other nodes of a " +
        'cluster.',
    )
    .addHelpText(
      'after',
      `
Examples:
  python3 -m pip install "$(murmur trainer)[trainer]"
  scp -r "$(murmur trainer)" node2:murmuration-trainer

A job with its own training loop can omit [trainer], which adds onnx and
transformers.
The peer's own machine needs only PyTorch: murmur start --trainer torch
The trainer's options follow "torch", as in --trainer 'torch --samples 1024':
${Object.entries(torchOptions)
  .map(([option, meaning]) => `  ${option.padEnd(27)}${meaning}`)
  .join('\n')}`,
    )
    .action(() => console.log(pythonFolder));
}
