// An oxlint plugin for `sharedParts.test.ts`: reports each export of a part, and whether a function sets it.
const create = ({ sourceCode, report }) => ({
  // esbuild exports a variable through the getter `() => name`.
  'Program > ExpressionStatement Property > ArrowFunctionExpression > Identifier.body'(node) {
    const top = sourceCode.getScope(node).upper;
    const uses = top.set.get(node.name)?.references ?? [];
    const isLate = uses.some((use) => use.isWrite() && use.from.variableScope !== top);
    report({ node, message: isLate ? 'late' : 'fixed' });
  },
});

export default { meta: { name: 'own' }, rules: { exports: { create } } };
