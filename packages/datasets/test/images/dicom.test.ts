import assert from 'node:assert/strict';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import loadCharls from '@cornerstonejs/codec-charls/wasmjs';
import loadOpenJpeg from '@cornerstonejs/codec-openjpeg/wasmjs';
import sharp from 'sharp';
import { bytesOf, dicomFile, type Fields } from '../../../../test/dicom-files.ts';
import { writeFiles } from '../../../../test/image-files.ts';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { arrayReader } from '../../src/batches/rows/array-samples.ts';
import { countRows } from '../../src/batches/rows/count-rows.ts';
import { decodeInRange } from '../../src/images/decode.ts';
import { openPictures } from '../../src/images/open-pictures.ts';

const frame = { height: 2, width: 2, channels: 1 } as const;
const stored = Int16Array.of(-100, 0, 100, 410);
const byOwnRange = [0, 50, 100, 255];
const bytes: Fields = { '0028,0100': ['US', 8], '0028,0103': ['US', 0] };

async function shown(t: TestContext, file: Buffer, range: unknown = 'per-image', channels = 1) {
  const path = join(await writeFiles(temporaryFolder(t), { IM1: file }), 'IM1');
  return Array.from(await decodeInRange(path, { ...frame, channels }, range), Math.round);
}

test('DICOM values are rescaled, and windowed by the run, the file or their own range', async (t) => {
  const rescale: Fields = { '0028,1052': ['DS', '-1000'], '0028,1053': ['DS', '2'] };
  const window: Fields = { '0028,1050': ['DS', '-872\\40'], '0028,1051': ['DS', '256\\400'] };
  const ct = dicomFile(2, stored, { ...rescale, ...window });
  assert.deepEqual(await shown(t, dicomFile(2, stored)), byOwnRange);
  assert.deepEqual(await shown(t, ct), [0, 0, 200, 255]);
  assert.deepEqual(await shown(t, ct, { min: -1_020, max: -765 }), [0, 20, 220, 255]);
  const enhanced: Fields = {
    '5200,9229': ['SQ', [{ '0028,9145': ['SQ', [rescale]], '0028,9132': ['SQ', [window]] }]],
  };
  assert.deepEqual(await shown(t, dicomFile(2, stored, enhanced)), [0, 0, 200, 255]);
  const inverted = dicomFile(2, stored, { '0028,0004': ['CS', 'MONOCHROME1'] });
  assert.deepEqual(await shown(t, inverted), [255, 205, 155, 0]);
  const twelveBits = stored.map((value) => (value & 0xfff) | 0x4000);
  assert.deepEqual(await shown(t, dicomFile(2, twelveBits, { '0028,0101': ['US', 12] })), byOwnRange);
});

test('8-bit and color DICOM files keep their values, whatever the range of the run', async (t) => {
  const range = { min: -160, max: 240 };
  assert.deepEqual(await shown(t, dicomFile(2, Uint8Array.of(5, 6, 7, 8), bytes), range), [5, 6, 7, 8]);
  const firstPixel = async (colours: string, values: number[], more: Fields = {}) => {
    const fields: Fields = { ...bytes, '0028,0002': ['US', 3], '0028,0004': ['CS', colours], ...more };
    return (await shown(t, dicomFile(2, Uint8Array.from(values), fields), range, 3)).slice(0, 3);
  };
  const counting = [...Array(12).keys()];
  assert.deepEqual(await firstPixel('RGB', counting), [0, 1, 2]);
  assert.deepEqual(await firstPixel('RGB', counting, { '0028,0006': ['US', 1] }), [0, 4, 8]);
  assert.deepEqual(await firstPixel('YBR_FULL_422', [76, 0, 85, 255, 0, 0, 0, 0]), [254, 0, 0]);
  const entries = (value: number) => ['OW', bytesOf(Uint16Array.of(0, 257 * value))] as const;
  const palette: Fields = {
    '0028,0002': ['US', 1],
    '0028,1101': ['US', bytesOf(Uint16Array.of(2, 10, 16))],
    '0028,1201': entries(30),
    '0028,1202': entries(20),
    '0028,1203': entries(10),
  };
  assert.deepEqual(await firstPixel('PALETTE COLOR', [11, 10, 10, 10], palette), [30, 20, 10]);
});

/** With the first predictor, and each category's number as its Huffman code of 5 bits. */
function losslessJpeg([a, b, c, d]: Int16Array): Buffer {
  const bits = [((a - 32_768) << 16) >> 16, b - a, c - a, d - c].map((change) => {
    const size = Math.abs(change).toString(2).length;
    return (size * 2 ** size + (change < 0 ? change + 2 ** size - 1 : change))
      .toString(2)
      .padStart(5 + size, '0');
  });
  const scan = bits
    .join('')
    .padEnd(80, '1')
    .match(/.{8}/g)
    .map((byte) => Number.parseInt(byte, 2));
  const table = `ffc400240000000000110000000000000000000000${Buffer.from([...Array(17).keys()]).toString('hex')}`;
  const head = Buffer.from(`ffd8ffc3000b100002000201011100${table}ffda0008010100010000`, 'hex');
  return Buffer.from([...head, ...scan.flatMap((byte) => (byte === 255 ? [255, 0] : byte)), 255, 0xd9]);
}

function compressedBy(encoder): Uint8Array {
  const format = { width: 2, height: 2, bitsPerSample: 16, componentCount: 1, isSigned: true };
  encoder.getDecodedBuffer(format).set(bytesOf(stored));
  encoder.setDecompositions?.(0);
  encoder.encode();
  return encoder.getEncodedBuffer().slice();
}

test('compressed DICOM files have the values of uncompressed ones', async (t) => {
  const offsets = bytesOf(Uint32Array.from({ length: 16 }, (_, at) => [2, 64, 70][at] ?? 0));
  const frames = {
    '5': Buffer.concat([offsets, Buffer.from('00ffff000001039c00649a', 'hex')]),
    '4.70': losslessJpeg(stored),
    '4.80': compressedBy(new (await loadCharls()).JpegLSEncoder()),
    '4.90': compressedBy(new (await loadOpenJpeg({ print() {} })).J2KEncoder()),
  };
  for (const [syntax, frame] of Object.entries(frames)) {
    await assert.rejects(shown(t, dicomFile(2, frame.subarray(0, 12), {}, syntax)), /damaged/, syntax);
    assert.deepEqual(await shown(t, dicomFile(2, frame, {}, syntax)), byOwnRange, syntax);
  }
  const grey = sharp(Buffer.alloc(4, 90), { raw: frame }).toColourspace('b-w');
  assert.deepEqual(
    await shown(t, dicomFile(2, await grey.jpeg().toBuffer(), bytes, '4.50')),
    [90, 90, 90, 90],
  );
});

test('a folder mixes DICOM and PNG, and reports what cannot be read', async (t) => {
  const path = await writeFiles(temporaryFolder(t), {
    'a/1.2.840.1': dicomFile(2, Int16Array.of(...stored, ...stored), { '0028,0008': ['IS', '2'] }),
    'a/DICOMDIR': dicomFile(2, stored, { '0002,0002': ['UI', '1.2.840.10008.1.3.10'] }),
    'a/README': 'Not an image.',
    'b/1.png': 7,
    'b/2.dcm': dicomFile(2, stored, {}, '4.102'),
    'b/3.dcm': 'Not an image.',
  });
  const pictures = await openPictures({ path, frame, classes: 2 }, 'per-image');
  const [video, text, ...others] = await pictures.check();
  assert.deepEqual([pictures.count, others], [4, []]);
  assert.match(video.problem, /2\.dcm.*compression.*gdcmconv/);
  assert.match(text.problem, /3\.dcm: unreadable image: the DICOM file/);
  assert.match((await pictures.warnings()).join(), /1\.2\.840\.1: only the first of several pages/);
  const earlier = await openPictures({ path, frame, classes: 2, named: { names: ['a', 'b'] } }, undefined);
  assert.equal(earlier.count, 1, 'an earlier run keeps its images');
});

/** The patients of the validation split, with the number of their images there. A patient is known by its grey value. */
async function heldOutOf(path: string, settings: object) {
  const inputs = [
    { name: 'image', type: 'uint8', shape: ['batch', 1, 2, 2] },
    { name: 'targets', type: 'int64', shape: ['batch'] },
  ];
  const files = { paths: [path], inputs, rules: new Map(), splitSeed: 'seed', batch: 1, directory: path };
  const data = await arrayReader.read(files, { kind: 'arrays', classes: ['a', 'b'], ...settings });
  const batches = await Array.fromAsync(await data.batches({ part: 'held-out', batch: 1 }));
  return [...Map.groupBy(batches, ({ inputs }) => inputs.image.data[0]).values()].map(({ length }) => length);
}

test('all images of a patient are one privacy unit, and on one side of the split', async (t) => {
  const images = Array.from({ length: 100 }, (_, at) => ({ at, patient: at % 20, label: 'ab'[at % 2] }));
  const scans = await writeFiles(
    temporaryFolder(t),
    Object.fromEntries(
      images.map(({ at, patient, label }) => {
        const ids: Fields = {
          '0010,0020': ['LO', `${patient % 10}`],
          '0010,0021': ['LO', patient < 10 ? 'North' : 'South'],
        };
        return [`${label}/${at}.dcm`, dicomFile(2, new Uint8Array(4).fill(patient), { ...bytes, ...ids })];
      }),
    ),
  );
  assert.deepEqual(await heldOutOf(scans, { pixelRange: 'per-image' }), [5, 5]);
  await writeFiles(scans, { 'a/nobody.png': 1 });
  const { unitCount, skipped } = countRows(scans, 'patient');
  assert.deepEqual([unitCount.units, unitCount.largest, skipped.count], [20, 5, 1]);

  const photos = await writeFiles(temporaryFolder(t), {
    ...Object.fromEntries(images.map(({ at, patient }) => [`${at}.png`, patient])),
    'labels.csv': `file,label,patient_id\n${images.map(({ at, patient, label }) => `${at}.png,${label},P${patient}\n`).join('')}`,
  });
  assert.deepEqual(await heldOutOf(photos, { pixelRange: 'per-image' }), [5, 5]);
  assert.ok((await heldOutOf(photos, {})).length > 2, 'an earlier run keeps its split');
});
