import typescript from "typescript-eslint";

export default [...typescript.configs.strict, { rules: { eqeqeq: "error", "max-len": ["error", 140] } }];
