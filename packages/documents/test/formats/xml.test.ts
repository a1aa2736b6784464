import assert from 'node:assert/strict';
import { test } from 'node:test';
import { mill, readAs, reasonFor } from '../setting.ts';

test('xml gives the text of a book, with its lines', async (t) => {
  const poem = '<lg><l>The <hi>old</hi> mill</l><l><w>by</w> <w>the</w> river</l></lg>';
  const book = `<?xml version="1.0"?>\n<!DOCTYPE TEI [ <!ENTITY a "b"> ]>\n<TEI><teiHeader><title>gone</title></teiHeader>
    <text><body><head>Mills</head><p>${mill.french}</p>${poem}</body></text></TEI>`;
  assert.deepEqual(await readAs(t, 'a.xml', book), {
    format: 'XML',
    texts: [`Mills\n\n${mill.french}\nThe old mill\nby the river\n`],
  });
});

test('settings in XML are source code, and PostScript is no text', async (t) => {
  const settings = '<?xml version="1.0"?>\n<project><module>mill</module><version>1.0</version></project>\n';
  assert.deepEqual(await readAs(t, 'a.xml', settings), { format: 'text', texts: [settings] });
  assert.equal(await reasonFor(t, 'a.ps', '%!PS-Adobe-3.0\n/Times findfont\n'), 'PostScript: save it as PDF');
});
