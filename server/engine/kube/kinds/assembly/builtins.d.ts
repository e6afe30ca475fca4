// The built-ins of AssemblyScript that `scan.ts` uses, for editors and the linter.
type u8 = number;
type i32 = number;
type u32 = number;
type bool = boolean;
/** The type argument gives the width of the access. */
type Load = <T extends number>(address: i32, offset?: i32) => NoInfer<T>;
type Store = <T extends number>(address: i32, value: NoInfer<T>, offset?: i32) => void;
declare const load: Load;
declare const store: Store;
