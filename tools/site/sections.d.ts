// The global that build.py writes to sections.js, for tsc.
declare const SECTIONS: {page: string, heading: string, text: string, address: string, weight: number}[];
