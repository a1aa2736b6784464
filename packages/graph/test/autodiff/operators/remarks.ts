const notTensors = 'only numeric tensors are read';

/** What a reader should know about an operator's gradient: limits of its rule, and why there is none. */
export const remarks: Readonly<Record<string, string>> = {
  AffineGrid: 'constant size',
  Attention: 'supports a KV cache',
  BatchNormalization: 'training and inference; running statistics are moving averages',
  Col2Im: 'constant block and channels',
  ConcatFromSequence: notTensors,
  ConvTranspose: 'constant kernel; constant sizes with `output_shape`',
  Det: 'matrices of at most 8 rows',
  Dropout: 'the mask is drawn from a seed',
  ImageDecoder: notTensors,
  LayerNormalization: 'the loss cannot use the mean and deviation outputs',
  MaxPool: '`storage_order` must be 0',
  MaxUnpool: 'no `output_shape`',
  NegativeLogLikelihoodLoss: 'class weights are not trained',
  Optional: notTensors,
  OptionalGetElement: notTensors,
  OptionalHasElement: notTensors,
  RegexFullMatch: notTensors,
  Resize: 'constant scales; constant sizes with `cubic` and `antialias`',
  Scan: 'opset 9 and later',
  SequenceAt: notTensors,
  SequenceConstruct: notTensors,
  SequenceEmpty: notTensors,
  SequenceErase: notTensors,
  SequenceInsert: notTensors,
  SequenceLength: notTensors,
  SequenceMap: notTensors,
  SoftmaxCrossEntropyLoss: 'class weights are not trained',
  SplitToSequence: notTensors,
  StringConcat: notTensors,
  StringNormalizer: notTensors,
  StringSplit: notTensors,
  TfIdfVectorizer: 'counts words',
};

/** The same about onnxruntime's own operators. */
export const runtimeRemarks: Readonly<Record<string, string>> = {
  Attention: 'no KV cache',
  GroupQueryAttention: 'no KV cache, built-in rotary embedding or attention sink',
  MultiHeadAttention: 'separate queries, keys and values; no KV cache',
};
