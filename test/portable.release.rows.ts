const emulated = ['windows-x64', 'linux-arm64'];

/** The systems whose archives can run here. */
export const rows = { win32: ['windows-x64'], darwin: ['macos-arm64'] }[process.platform] ?? emulated;
