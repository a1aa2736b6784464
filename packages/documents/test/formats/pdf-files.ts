/** A PDF with one page for each drawing, in Helvetica (`/F`) or a second font (`/G`). */
export function pdfOf(drawings: readonly string[], secondFont = 'null', annotations = ''): string {
  const pages = drawings.map((_, index) => `${10 + 2 * index} 0 R`).join(' ');
  const objects = [
    '1 0 obj <</Type /Catalog /Pages 2 0 R /OCProperties <</OCGs [5 0 R] /D <</OFF [5 0 R]>>>>>> endobj',
    `2 0 obj <</Type /Pages /Kids [${pages}] /Count ${drawings.length}>> endobj`,
    '3 0 obj <</Type /Font /Subtype /Type1 /BaseFont /Helvetica /Encoding /WinAnsiEncoding>> endobj',
    `4 0 obj ${secondFont} endobj`,
    '5 0 obj <</Type /OCG /Name (Off)>> endobj',
    '6 0 obj <</Subtype /Image /Width 1 /Height 1 /ColorSpace /DeviceGray /BitsPerComponent 8 /Length 1>> stream\nx\nendstream endobj',
    ...drawings.flatMap((drawing, index) => [
      `${10 + 2 * index} 0 obj <</Type /Page /Parent 2 0 R /MediaBox [0 0 600 800] /Annots [${annotations}] /Contents ${11 + 2 * index} 0 R /Resources <</Properties <</Off 5 0 R>> /XObject <</Image 6 0 R>> /ExtGState <</Half <</ca 0.5>> /Clear <</ca 0>>>> /Font <</F 3 0 R /G 4 0 R>>>>>> endobj`,
      `${11 + 2 * index} 0 obj <</Length ${drawing.length}>> stream\n${drawing}\nendstream endobj`,
    ]),
  ];
  return `%PDF-1.4\n${objects.join('\n')}\ntrailer <</Root 1 0 R>>\n%%EOF\n`;
}

export const linesOf = (...lines: readonly string[]): string =>
  `BT /F 12 Tf 14 TL 50 700 Td ${lines.map((line) => `(${line}) Tj T*`).join(' ')} ET`;

/** A line in a font that is not embedded and names a predefined CMap, as reportlab writes it; then other pages. */
export function cjkPdfOf(text: string, cmap: string, ordering: string, ...pages: readonly string[]): string {
  const system = `/CIDSystemInfo <</Registry (Adobe) /Ordering (${ordering}) /Supplement 2>>`;
  const descriptor = '/FontDescriptor <</Type /FontDescriptor /FontName /Mincho /Flags 6>>';
  const glyphs = `<</Type /Font /Subtype /CIDFontType0 /BaseFont /Mincho ${system} ${descriptor}>>`;
  const font = `<</Type /Font /Subtype /Type0 /BaseFont /Mincho /Encoding /${cmap} /DescendantFonts [${glyphs}]>>`;
  const codes = Buffer.from(text, 'utf16le').swap16().toString('hex');
  return pdfOf([`BT /G 12 Tf 50 700 Td <${codes}> Tj ET`, ...pages], font);
}
