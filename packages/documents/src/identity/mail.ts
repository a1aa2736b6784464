import type { Email } from 'postal-mime';
import { releasedHtml } from './html.ts';

export const releasedMail = ({ text, html }: Email): string =>
  text?.trim() ? `${text.trim()}\n` : releasedHtml(html ?? '');
