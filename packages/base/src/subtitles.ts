/** Timed text as SRT, WebVTT or plain lines. */

export const subtitleFormats = ['srt', 'vtt', 'txt'] as const;
export type SubtitleFormat = (typeof subtitleFormats)[number];

function timeOf(seconds: number, point: string): string {
  const ms = Math.round(1_000 * seconds);
  const parts = [ms / 3_600_000, (ms / 60_000) % 60, (ms / 1_000) % 60].map((part) =>
    `${Math.floor(part)}`.padStart(2, '0'),
  );
  return `${parts.join(':')}${point}${`${ms % 1_000}`.padStart(3, '0')}`;
}

/** The text of the segment with this index. Times are in seconds. */
export function subtitleOf(
  format: SubtitleFormat,
  { start, end, text }: { readonly start: number; readonly end: number; readonly text: string },
  index: number,
): string {
  if (format === 'txt') return `${text}\n`;
  if (format === 'srt')
    return `${index + 1}\n${timeOf(start, ',')} --> ${timeOf(end, ',')}\n${text.replaceAll('-->', '→')}\n\n`;
  const escaped = text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
  return `${index === 0 ? 'WEBVTT\n\n' : ''}${timeOf(start, '.')} --> ${timeOf(end, '.')}\n${escaped}\n\n`;
}
