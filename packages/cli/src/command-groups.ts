import type { Command } from 'commander';

interface ListedCommand {
  readonly summary: string;
  /** Resolves to the function that adds the command, with its options and action. */
  load(): Promise<(program: Command) => void>;
}

/** The headings of `murmur help` with their commands, the everyday ones first. */
export const commandGroups: Readonly<Record<string, Readonly<Record<string, ListedCommand>>>> = {
  'Train a model:': {
    train: {
      summary: 'train on text, tables or images, and print a link for others',
      load: async () => (await import('./train/command.ts')).addTrain,
    },
    join: {
      summary: 'join a run by its link and train on your own data',
      load: async () => (await import('./commands/join.ts')).addJoin,
    },
    start: {
      summary: 'start a peer, or resume it from its last checkpoint',
      load: async () => (await import('./commands/start.ts')).addStart,
    },
    init: {
      summary: 'create a run with full control over model and settings',
      load: async () => (await import('./commands/init.ts')).addInit,
    },
    part: {
      summary: 'build a model larger than any peer from parts',
      load: async () => (await import('./parts/command.ts')).addPart,
    },
    link: {
      summary: 'print the link that others join with',
      load: async () => (await import('./commands/link.ts')).addLink,
    },
    demo: {
      summary: 'run a demo with four peers on this machine (about 4 minutes)',
      load: async () => (await import('./commands/demo.ts')).addDemo,
    },
  },
  'Use and evaluate the model:': {
    chat: {
      summary: 'chat with the model in the terminal',
      load: async () => (await import('./commands/chat.ts')).addChat,
    },
    generate: {
      summary: 'generate text from a prompt',
      load: async () => (await import('./commands/generate.ts')).addGenerate,
    },
    serve: {
      summary: 'serve an OpenAI-compatible inference API',
      load: async () => (await import('./commands/serve.ts')).addServe,
    },
    predict: {
      summary: 'predict classes or values for new rows, texts or images',
      load: async () => (await import('./predict/command.ts')).addPredict,
    },
    export: {
      summary: 'export the model: safetensors, LoRA adapters, GGUF or ONNX',
      load: async () => (await import('./commands/export.ts')).addExport,
    },
    eval: {
      summary: 'evaluate the model on data, benchmarks or prompt tests',
      load: async () => (await import('./commands/eval.ts')).addEval,
    },
    best: {
      summary: 'show the validation loss by round, and the best round',
      load: async () => (await import('./commands/best.ts')).addBest,
    },
    compare: {
      summary: 'show whether joining paid off on your own data',
      load: async () => (await import('./commands/compare.ts')).addCompare,
    },
    alone: {
      summary: 'train a local-only baseline to compare with the shared model',
      load: async () => (await import('./commands/compare.ts')).addAlone,
    },
  },
  'Monitor and audit:': {
    status: {
      summary: 'show the state of the run and of this peer',
      load: async () => (await import('./commands/status.ts')).addStatus,
    },
    page: {
      summary: 'open the dashboard or the home screen in the browser',
      load: async () => (await import('./commands/page.ts')).addPage,
    },
    doctor: {
      summary: 'diagnose NAT, connectivity and hardware problems',
      load: async () => (await import('./commands/doctor.ts')).addDoctor,
    },
    log: {
      summary: 'show contributions and membership changes by round',
      load: async () => (await import('./commands/log.ts')).addLog,
    },
    sent: {
      summary: 'show the egress log: everything this peer has sent',
      load: async () => (await import('./commands/sent.ts')).addSent,
    },
    verify: {
      summary: 'audit the ledger, or check a proof',
      load: async () => (await import('./commands/verify.ts')).addVerify,
    },
    prove: {
      summary: "write a proof of a peer's share of the training",
      load: async () => (await import('./commands/prove.ts')).addProve,
    },
  },
  'Manage this peer, or a run that you founded:': {
    pause: { summary: 'pause training', load: async () => (await import('./commands/limits.ts')).addPause },
    resume: {
      summary: 'resume training after a pause',
      load: async () => (await import('./commands/limits.ts')).addResume,
    },
    limits: {
      summary: 'show or set limits on memory, disk, bandwidth and hours',
      load: async () => (await import('./commands/limits.ts')).addLimits,
    },
    service: {
      summary: 'run a peer as a background service',
      load: async () => (await import('./commands/service.ts')).addService,
    },
    backup: {
      summary: 'back up a peer to one file',
      load: async () => (await import('./commands/backup.ts')).addBackup,
    },
    restore: {
      summary: 'restore a peer from a backup',
      load: async () => (await import('./commands/backup.ts')).addRestore,
    },
    policy: {
      summary: "show what the peer's policy.toml allows",
      load: async () => (await import('./commands/policy.ts')).addPolicy,
    },
    id: { summary: "print this peer's id", load: async () => (await import('./commands/id.ts')).addId },
    leave: { summary: 'leave the run', load: async () => (await import('./commands/leave.ts')).addLeave },
    invite: {
      summary: 'invite a peer to become a member',
      load: async () => (await import('./commands/invite.ts')).addInvite,
    },
    exclude: {
      summary: 'ban a peer from the run, or readmit it',
      load: async () => (await import('./commands/exclude.ts')).addExclude,
    },
    amend: {
      summary: 'change the settings, secret or founders, or roll back',
      load: async () => (await import('./commands/amend.ts')).addAmend,
    },
    extend: {
      summary: 'change the last round of the run',
      load: async () => (await import('./commands/extend.ts')).addExtend,
    },
    release: {
      summary: 'sign an evaluated round as a model release',
      load: async () => (await import('./commands/release.ts')).addRelease,
    },
    recover: {
      summary: 'recover a run that has lost its quorum',
      load: async () => (await import('./commands/recover.ts')).addRecover,
    },
  },
  'Tools:': {
    data: {
      summary: 'preview training data: formats, tokens, skipped files',
      load: async () => (await import('./commands/data.ts')).addData,
    },
    model: {
      summary: 'inspect a model and check its gradients',
      load: async () => (await import('./commands/model.ts')).addModel,
    },
    trainer: {
      summary: "print the path of the PyTorch trainer's Python package",
      load: async () => (await import('./commands/trainer.ts')).addTrainer,
    },
    completion: {
      summary: 'print a shell completion script',
      load: async () => (await import('./commands/completion.ts')).addCompletion,
    },
  },
};
