import { createRequire } from "node:module";

// `require`, unlike `import`, finds packages through NODE_PATH, which .ci/lint sets.
const load = createRequire(import.meta.url);
const globals = load("globals");

export default [
  load("@eslint/js").configs.recommended,
  { languageOptions: { globals: { ...globals.browser, ...globals.node } } },
];
