export declare function sum(values: Iterable<number>): number;
