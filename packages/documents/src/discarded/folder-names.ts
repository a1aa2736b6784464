/** What programs call the folders and labels of deleted, junk, unsent, sent and received items, in the language of their user. */

const keyOf = (name: string): string => name.normalize('NFKC').trim().toLowerCase();

const namesOf = (list: string): ReadonlySet<string> => new Set(list.split(',').map(keyOf));

const trash =
  namesOf(`Trash, Recycle Bin, $RECYCLE.BIN, #recycle, Recently Deleted, Deleted Items, Deleted Messages,
  Papierkorb, Gelöschte Elemente, Gelöschte Objekte, Corbeille, Éléments supprimés, Papelera, Elementos eliminados,
  Paperera, Lixeira, Itens Excluídos, Itens Eliminados, Cestino, Posta eliminata, Prullenbak, Verwijderde items,
  Papperskorg, Papperskorgen, Papirkurv, Roskakori, Elementy usunięte, Coș de gunoi, Çöp Kutusu, Silinmiş Öğeler,
  Thùng rác, Κάδος απορριμμάτων, المهملات, العناصر المحذوفة, ट्रैश, ট্র্যাশ, ถังขยะ, ゴミ箱, ごみ箱, 削除済みアイテム,
  已删除邮件, 回收站, 휴지통`);

/** Outside a mailbox these are ordinary words. */
const deleted =
  namesOf(`Bin, Deleted, Gelöscht, Lixo, Caixote do lixo, Kosz, Koš, Kôš, Kuka, Sampah, Κάδος, Корзина,
  Удаленные, Удалённые, Кошик, Видалені, אשפה, बिन, 已删除, 垃圾桶`);

const spam =
  namesOf(`Spam, Junk, Junk Email, Junk E-mail, Junk-E-Mail, Junk Mail, Bulk, Bulk Mail, Spamverdacht,
  Indésirables, Courrier indésirable, Pourriel, Correo no deseado, Correu brossa, Lixo Eletrônico, Posta indesiderata,
  Ongewenste e-mail, Skräppost, Søppelpost, Roskaposti, Wiadomości-śmieci, Nevyžádaná pošta, Levélszemét, Gereksiz,
  Thư rác, Ανεπιθύμητα, Спам, Нежелательная почта, ספאם, דואר זבל, الرسائل غير المرغوب فيها, هرزنامه, स्पैम, স্প্যাম,
  สแปม, จดหมายขยะ, 迷惑メール, 垃圾邮件, 垃圾郵件, 스팸, 스팸함`);

const drafts =
  namesOf(`Draft, Drafts, Unsent Messages, Entwurf, Entwürfe, Brouillon, Brouillons, Borrador, Borradores,
  Esborranys, Rascunho, Rascunhos, Bozza, Bozze, Concepten, Utkast, Kladder, Luonnokset, Wersje robocze, Kopie robocze,
  Koncepty, Piszkozatok, Ciorne, Taslaklar, Draf, Thư nháp, Πρόχειρα, Черновик, Черновики, Чернетки, טיוטות, مسودات,
  المسودات, ड्राफ़्ट, ड्राफ्ट, খসড়া, ฉบับร่าง, ร่างจดหมาย, 下書き, 草稿, 草稿箱, 임시보관함, 임시 보관함`);

const sent =
  namesOf(`Sent, Sent Mail, Sent Items, Sent Messages, sent-mail, Gesendet, Gesendete Elemente, Gesendete Objekte,
  Gesendete Nachrichten, Envoyé, Envoyés, Messages envoyés, Éléments envoyés, Enviado, Enviados, Enviadas,
  Elementos enviados, Mensajes enviados, Itens Enviados, E-mails enviados, Correio enviado, Enviats, Inviata, Inviati,
  Posta inviata, Verzonden, Verzonden items, Verzonden berichten, Skickat, Skickade, Sendt, Sendte, Lähetetyt, Wysłane,
  Elementy wysłane, Odeslané, Odeslaná pošta, Odoslané, Elküldött, Elküldött levelek, Trimise, Mesaje trimise,
  Gönderildi, Gönderilenler, Gönderilmiş Postalar, Gönderilmiş Öğeler, Terkirim, Đã gửi, Thư đã gửi, Απεσταλμένα,
  Отправленные, Надіслані, נשלח, المرسلة, البريد المرسل, تم الإرسال, ارسال‌شده, भेजे गए, भेजी गई,
  পাঠানো হয়েছে, ส่งแล้ว, 送信済み, 送信済みメール, 送信済みアイテム, 送信済みトレイ, 已发送, 已发邮件, 已发送邮件, 寄件備份, 已傳送,
  보낸편지함, 보낸 편지함`);

const inbox =
  namesOf(`Inbox, Posteingang, Boîte de réception, Recibidos, Bandeja de entrada, Caixa de entrada, Posta in arrivo,
  Postvak IN, Inkorg, Odebrane, Gelen Kutusu, Входящие, Вхідні, 受信トレイ, 收件箱, 收件匣, 받은편지함`);

export const isSentMailbox = (name: string): boolean => sent.has(keyOf(name));
export const isInbox = (name: string): boolean => inbox.has(keyOf(name));

/** As findings name it. */
export type DiscardedMail = 'deleted mail' | 'spam' | 'draft';

export const isTrashFolder = (name: string): boolean => trash.has(keyOf(name));

/** What a message is that has these labels, or lies in these mailboxes. */
export function kindOfMailboxes(names: readonly string[]): DiscardedMail | undefined {
  const keys = names.map(keyOf);
  if (keys.some((key) => trash.has(key) || deleted.has(key))) return 'deleted mail';
  if (keys.some((key) => spam.has(key))) return 'spam';
  return keys.some((key) => drafts.has(key)) ? 'draft' : undefined;
}
