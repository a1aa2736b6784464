/**
 * Writes the cases of all gradient rules, each with the loss and gradients that onnxruntime gives, as a line of JSON:
 * packages/trainer/python/tests compare PyTorch's with them. The tests call it themselves.
 *
 *     node --conditions=murmuration-source scripts/make-fixtures/trainer-operators.ts > cases.jsonl
 */
import { differentiate, gradientName, type Tensor, writeModel } from '@murmuration/graph';
import { cases } from '../../packages/graph/test/autodiff/rules/cases.ts';
import { build, caseName } from '../../packages/graph/test/autodiff/rules/rule-case.ts';
import { runModel } from '../../packages/graph/test/autodiff/run-model.ts';
import { oneOfEach } from '../../test/thorough.ts';

const packed = ({ shape, data }: Pick<Tensor, 'shape' | 'data'>) => ({
  shape,
  values: Array.from(data as Float32Array),
});

for (const rule of oneOfEach(cases, ({ operator }) => operator)) {
  const { model, feeds, parameters } = build(rule, { shapes: 'static' });
  const loss = model.graph.outputs[0]?.name ?? '';
  const outputs = await runModel(differentiate(model, { loss, parameters }), feeds);
  const gradients = parameters.map((name) => {
    const data = outputs[gradientName(name)] as Float32Array;
    return [name, packed({ shape: feeds[name]?.shape ?? [], data })];
  });
  const known = {
    name: caseName(rule),
    operator: rule.operator,
    model: Buffer.from(writeModel(model)).toString('base64'),
    inputs: Object.fromEntries(Object.entries(feeds).map(([name, tensor]) => [name, packed(tensor)])),
    output: loss,
    loss: outputs[loss]?.[0],
    gradients: Object.fromEntries(gradients),
  };
  console.log(JSON.stringify(known));
}
