// The recommended rules for JavaScript and TypeScript. scripts/lint chooses the files.
const typescript = require("typescript-eslint");

module.exports = [
  require("@eslint/js").configs.recommended,
  { languageOptions: { globals: require("globals").node } },
  ...typescript.configs.recommended.map((rules) => ({ ...rules, files: ["**/*.ts", "**/*.mts"] })),
];
