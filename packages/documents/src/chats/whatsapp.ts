/** "Export chat" of WhatsApp on Android and iOS: lines of a time stamp, a sender, a colon and the message. */
import { type ChatExport, type ChatMessage, ownerOf } from './chat.ts';
import { type Stamp, stampOf, timesOf } from './whatsapp-stamps.ts';

/** Service messages of Android have no sender; a colon in one stands behind a quotation mark or a long sentence. */
const sent = /^([^:"“”„«»\n]{1,60}):(?:\s|$)(.*)/s;
const directionMarks = /[\u200e\u200f\u202a-\u202e\u2066-\u2069]/g;

/** What Android writes in place of a message, without a sign of that. */
const placeholder = new RegExp(
  `^(${[
    'null|Waiting for this message.*|Missed (group )?(voice|video) call|Verpasster (Sprach|Video)anruf',
    '(live )?location( shared|: https://\\S+)|[\\p{L} ]{1,20}: https://maps\\.google\\.com/\\?q=\\S+',
    'This message was deleted|You deleted this message',
    'Diese Nachricht wurde gelöscht|Du hast diese Nachricht gelöscht',
    'Se eliminó este mensaje|Este mensaje fue eliminado|Eliminaste este mensaje',
    'Ce message a été supprimé|Vous avez supprimé ce message',
    'Mensagem apagada|Es[st]a mensagem foi apagada|Você apagou es[st]a mensagem',
    'Questo messaggio è stato eliminato|Hai eliminato questo messaggio',
    'Dit bericht is verwijderd|(U hebt|Je hebt) dit bericht verwijderd',
    'Данное сообщение удалено|Вы удалили данное сообщение|Bu mesaj silindi|Bu mesajı sildiniz',
    'Pesan ini (telah )?dihapus|Anda (telah )?menghapus pesan ini',
    'POLL:\\n[^]*',
  ].join('|')})\\.?$`,
  'u',
);

/** These are reported as deleted text. */
const otherDeletion = new RegExp(
  `^(${[
    'تم حذف هذه الرسالة|لقد حذفت هذه الرسالة',
    'הודעה זו נמחקה|מחקת את ההודעה הזו',
    '(आपने )?यह मैसेज डिलीट (किया|कर दिया)( गया)?( है)?',
  ].join('|')})\\.?$`,
);

/** What a person typed, without the notes on attachments and edits. iOS begins those with U+200E. */
function typedIn(message: string): string {
  if (/^\u200f?\u200e/.test(message)) return '';
  const text = message
    .replace(/\u200e[^\u200e\n]{1,80}$/, '')
    .replace(directionMarks, '')
    .replace(/^[^\n]{1,100}\.\w{2,5} \([^()\n]{1,30}\)(\n|$)/, (line) =>
      /-WA\d|attach|\.(vcf|pdf|docx?) /.test(line) ? '' : line,
    )
    .replace(/^<[^<>=/\n]{1,60}>(\n|$)/, '')
    .replace(/<(?=[^<>\n]*[ \P{ASCII}])\p{L}[\p{L}\p{M} .]{3,50}>\s*$/u, '')
    .trim();
  return placeholder.test(text) ? '' : text;
}

/** iOS writes `~` before the names of people who are not in the contacts. */
const nameOf = (sender: string): string =>
  sender.replace(directionMarks, '').replace(/^~/, '').replace(/\s+/g, ' ').trim();

export const logLevels: RegExp = /\b(TRACE|DEBUG|INFO|NOTICE|WARN|WARNING|ERROR|FATAL|CRITICAL)\b/i;

/** Of the paths within a ZIP, the one that may be a chat. */
export function chatAmong(names: readonly string[]): string | undefined {
  const texts = names.filter((name) => /^[^/]*\.txt$/.test(name));
  return texts.length === 1 ? texts[0] : texts.find((each) => /whatsapp|^_chat/i.test(each));
}

/** By the beginning of a text, and the name of its file. */
export function isWhatsApp(beginning: string, name: string): boolean {
  const lines = beginning.split('\n').filter((line) => line.trim() !== '');
  if (!lines.slice(0, 3).some((line) => stampOf(line))) return false;
  const stamps = lines.flatMap((line) => stampOf(line) ?? []);
  const senders = stamps.flatMap(({ rest }) => sent.exec(rest)?.[1] ?? []);
  if (/whatsapp|^_chat/i.test(name) || beginning.includes('\u200e')) return senders.length > 0;
  return (
    2 * senders.length > stamps.length &&
    new Set(senders).size > 1 &&
    !stamps.some(({ isLikeLog }) => isLikeLog) &&
    2 * senders.filter((sender) => logLevels.test(sender)).length < senders.length
  );
}

/** `title`: the name of the file, which contains that of the chat. */
export function whatsAppIn(text: string, title: string): ChatExport {
  const entries: { readonly stamp: Stamp; readonly lines: string[] }[] = [];
  for (const line of text.split('\n')) {
    const stamp = stampOf(line);
    if (stamp) entries.push({ stamp, lines: [stamp.rest] });
    else entries.at(-1)?.lines.push(line);
  }
  const times = timesOf(entries.map(({ stamp }) => stamp));
  const messages = entries.flatMap(({ lines }, at): ChatMessage[] => {
    const [, sender, message = ''] = sent.exec(lines.join('\n').trimEnd()) ?? [];
    const typed = typedIn(message);
    if (sender === undefined || typed === '') return [];
    return [
      {
        author: { name: nameOf(sender) },
        text: typed,
        timeMs: times[at] ?? Number.NaN,
        ...(otherDeletion.test(typed) && { isDeleted: true }),
      },
    ];
  });
  return { chats: [messages], owner: ownerOf(messages, title) };
}
