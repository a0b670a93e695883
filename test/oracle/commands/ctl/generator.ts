// Generates command lines from a schema. The command lines cover every generic database command on every
// table and column. They use valid, almost valid and invalid values in every notation. They also cover
// abbreviations, options, formats, command chains and @names.

import fc from "fast-check";
import type { BaseType, ColumnSchema, DatabaseSchema, TableSchema } from "ovsdb-client-ts";
import type { IcDatabaseKind } from "./fixture.ts";
import { FIXTURE_UUIDS } from "./fixture.ts";

type Draw = <T>(arbitrary: fc.Arbitrary<T>) => T;

/** A command line that both implementations run. */
export interface GeneratedLine {
  readonly which: IcDatabaseKind;
  readonly args: readonly string[];
}

/** Strings that are difficult to parse or quote. */
const EDGE_CASE_STRINGS = [
  "",
  '""',
  "a b",
  '"a b"',
  "a,b",
  "a=b",
  "a:b",
  "[a]",
  "{a}",
  "[]",
  "{}",
  "[",
  "]",
  "{",
  "}",
  '"',
  '"a',
  'a"b"c',
  "true",
  "false",
  "yes",
  "0",
  "1",
  "-5",
  "+7",
  "007",
  "1.5",
  "1e3",
  "0x10",
  "9223372036854775807",
  "1-3",
  "5-2",
  "9223372036854775808",
  "-9223372036854775808",
  "9007199254740993",
  "ünï€😀",
  "é",
  '"é"',
  "日本",
  "a\\b",
  "a\\",
  '"\\n"',
  '"\\u00e9"',
  '"\\q"',
  "\\n",
  "a\nb",
  "a\tb",
  " a",
  "a ",
  ",",
  "=",
  ":",
  "!",
  "<",
  ">",
  "#",
  "$",
  "'",
  "&",
  "10.0.0.1",
  "10.0.0.0/24",
  "fd00::1",
  "00:00:00:00:00:01",
  "--",
  "-",
  "@",
  "__proto__",
  "constructor",
  "%s",
  "a.b_c-d",
] as const;

const edgeCaseString = fc.constantFrom(...EDGE_CASE_STRINGS);
const randomText = fc.string({ unit: "grapheme", maxLength: 6 }).filter((text) => !text.includes("\0"));
const text = fc.oneof({ weight: 4, arbitrary: edgeCaseString }, { weight: 1, arbitrary: randomText });
const uuid = fc.constantFrom<string>(...Object.values(FIXTURE_UUIDS), "abcdef00-1111-4222-8333-444444444444");
const invalidName = fc.constantFrom("", "foo", "_uuid", "_version", "n@me", "x y", "é", "-", "a:b");

const NAMES: Readonly<Record<string, readonly string[]>> = {
  Transit_Switch: ["ts1", "ts2", "-5", "true", "ünï€😀", 'a "quoted" <name>&'],
  Transit_Router: ["tr1", "tr2"],
  Transit_Router_Port: ["p1", "p2", "00:00:00:00:00:01"],
  Availability_Zone: ["az1", "az2", "AZ three"],
  Gateway: ["gw0", "gw1", "gw2"],
  Port_Binding: ["p1", "p2", "p3", "p4", "p5"],
  Datapath_Binding: ["ts1", "ts2"],
};

const MAC = "00:00:00:00:00:01";
const NETWORKS = [
  "10.0.0.1/24",
  "10.0.0.1/24",
  "fd00::1/64",
  "fd00::1/64",
  "FD00::1/64",
  "10.0.0.1",
  "10.0.0.1/33",
  "10.0.0.1/255.255.255.0",
  "::/0",
  "0.0.0.0/0",
  "nonsense",
  "",
  "10.0.0.1/24,10.0.0.2/24",
  "::ffff:1.2.3.4/96",
  "010.0.0.1/24",
];
/** Valid and invalid symbolic names for a new row. */
const ROW_IDS = ["@a", "@b", "@c", "x", "@"];
/** An explicit UUID for a new row. */
const EXPLICIT_UUID = "00000099-0000-4000-8000-00000000009a";

const SHORT_ARRAY = { minLength: 1, maxLength: 3 };

/** Returns a fast-check generator of command lines that use this schema. */
export function lineArbitrary(which: IcDatabaseKind, schema: DatabaseSchema): fc.Arbitrary<GeneratedLine> {
  return fc.gen().map((generate) => {
    const draw: Draw = (arbitrary) => generate(() => arbitrary);
    return { which, args: new LineGenerator(which, schema, draw).line() };
  });
}

class LineGenerator {
  readonly #which: IcDatabaseKind;
  readonly #schema: DatabaseSchema;
  readonly #draw: Draw;

  constructor(which: IcDatabaseKind, schema: DatabaseSchema, draw: Draw) {
    this.#which = which;
    this.#schema = schema;
    this.#draw = draw;
  }

  line(): string[] {
    const commands = this.#random(2) ? [this.#singleCommand()] : this.#commandChain();
    const words = commands.flatMap((command, index) => (index === 0 ? command : ["--", ...command]));
    return [...this.#globalOptions(), ...(this.#random(10) ? ["--"] : []), ...words];
  }

  #random(oneIn: number): boolean {
    return this.#draw(fc.nat(oneIn - 1)) === 0;
  }

  #pick<T>(all: readonly T[]): T {
    return this.#draw(fc.constantFrom(...all));
  }

  #globalOptions(): string[] {
    const format = this.#pick(["table", "list", "html", "csv", "json"]);
    const data = this.#pick(["string", "bare", "json"]);
    const pool: readonly (readonly string[])[] = [
      [`--format=${format}`],
      ["-f", format],
      [`-f${format}`],
      [`--data=${data}`],
      [`-d${data}`],
      ["--no-headings"],
      ["--no-head"],
      ["--pretty"],
      ["--bare"],
      ["--oneline"],
      ["--dry-run"],
      ["--max-column-width=5"],
      ["--max=1"],
      ["--leader-only"],
      ["--no-syslog"],
      ["-voff"],
      [this.#pick(["--format=x", "--data", "--foo", "-x", "--p", "--bare=1"])],
    ];
    const count = this.#pick([0, 0, 0, 1, 1, 2, 3]);
    // The last choice is invalid, so pick it rarely.
    return Array.from({ length: count }, () => this.#pick(this.#random(8) ? pool : pool.slice(0, -1))).flat();
  }

  #singleCommand(): string[] {
    if (this.#random(10)) return this.#destroy();
    const uuids = this.#isNewer ? [EXPLICIT_UUID, EXPLICIT_UUID, FIXTURE_UUIDS.ts1, FIXTURE_UUIDS.az1] : [];
    return this.#command([...ROW_IDS, ...uuids], [this.#listenerCommand, this.#icCommand, this.#icCommand]);
  }

  #commandChain(): string[][] {
    const count = this.#pick([1, 2, 2, 2, 3, 4]);
    const commands = Array.from({ length: count }, () => this.#command(ROW_IDS, [this.#listenerCommand]));
    if (count === 1 || this.#random(6)) commands.splice(this.#draw(fc.nat(count)), 0, ...this.#symbolPair());
    return commands;
  }

  /** Returns a generic database command, or one of `others`. `ids` are the values for the `--id` of `create`. */
  #command(ids: readonly string[], others: readonly (() => string[])[]): string[] {
    const generic = [
      this.#list,
      this.#find,
      this.#get,
      this.#set,
      this.#set,
      this.#add,
      this.#remove,
      this.#clear,
    ];
    const create = () => this.#create(ids);
    const words = this.#pick([...generic, create, create, ...others]).call(this);
    if (!this.#random(25)) return words;
    // Generate one argument too many or one too few.
    return this.#random(2) ? [...words, this.#draw(text)] : words.slice(0, -1);
  }

  #listenerCommand(): string[] {
    const common = [
      ["get-connection"],
      ["del-connection"],
      ["get-ssl"],
      ["del-ssl"],
      ["init"],
      ["comment", "x"],
    ];
    const target = this.#pick(["ptcp:1", "pssl:2:[::]", "tcp:x", "foo", "ptcp:6645:[::]"]);
    const probe = this.#random(2) ? [] : [`--inactivity-probe=${this.#pick(["5", "x", "-1", "7x"])}`];
    const settings = [
      [...probe, "set-connection", target],
      [...probe, "set-connection", target, this.#pick(["ptcp:6646", "ptcp:6645:[::]", "unix:x", target])],
      ["set-ssl", "k", this.#draw(text), "c"],
      [...this.#flag("--bootstrap"), "set-ssl", "k", "c", "a", this.#draw(text), this.#draw(text)],
    ];
    return this.#pick([...common, ...settings]);
  }

  #icCommand(): string[] {
    const own =
      this.#which === "nb"
        ? this.#switches()
        : [["show"], ["show", this.#pick(["az1", "az2", "x", FIXTURE_UUIDS.az1])]];
    // Generate transit router commands only for the newer release. OVN 23.03.1 lacks these commands, whereas
    // this project accepts them with any server.
    if (this.#isNewer && this.#which === "nb") own.push(...this.#routers());
    return this.#pick(own);
  }

  #switches(): string[][] {
    const name = this.#draw(
      fc.oneof(fc.constantFrom("ts1", "ts2", "new", "-5", FIXTURE_UUIDS.ts1, FIXTURE_UUIDS.missing), text),
    );
    return [
      [...this.#flag("--may-exist"), "ts-add", name],
      [...this.#flag("--if-exists"), "ts-del", name],
      ["ts-list"],
      ["show"],
    ];
  }

  #routers(): string[][] {
    const known = fc.constantFrom(
      "tr1",
      "tr1",
      "tr2",
      "new",
      FIXTURE_UUIDS.tr1,
      FIXTURE_UUIDS.tr1.slice(0, 8),
      FIXTURE_UUIDS.missing,
    );
    const router = this.#draw(fc.oneof({ weight: 4, arbitrary: known }, { weight: 1, arbitrary: text }));
    const port = this.#draw(fc.oneof(fc.constantFrom("p1", "p2", "p9", "new"), text));
    const macs = [MAC, MAC, "00:00:00:00:00:0A", "0:0:0:0:0:1", "ff:ff:ff:ff:ff:ff", "00:00:00:00:00:01 "];
    const networks = this.#draw(fc.array(fc.constantFrom(...NETWORKS), { maxLength: 3 }));
    const table = this.#schema.tables.get("Transit_Router_Port");
    const settings = this.#draw(fc.array(fc.constant(null), { maxLength: 2 })).map(() =>
      table === undefined || this.#random(2) ? "chassis=c" : this.#setting(this.#column(table), "="),
    );
    const mac = this.#pick(macs);
    return [
      [...this.#flag("--may-exist"), "tr-add", router],
      [...this.#flag("--if-exists"), "tr-del", router],
      ["tr-list"],
      [...this.#flag("--may-exist"), "trp-add", router, port, mac, ...networks, ...settings],
      [...this.#flag("--may-exist"), "trp-add", "tr1", port, MAC, ...networks, "chassis=c"],
      [...this.#flag("--if-exists"), "trp-del", port],
      [`--filter=${this.#filter()}`, "show"],
    ];
  }

  /** Returns a `--filter` value that applies either to all tables or to a single table. */
  #filter(): string {
    const texts = () =>
      this.#draw(fc.array(fc.oneof(fc.constantFrom("ts", "tr", "p1", "1", "00"), text), SHORT_ARRAY)).join(
        "|",
      );
    // Generate at most one invalid table name. If there are several, OVN reports one of them arbitrarily.
    const words = this.#draw(fc.array(fc.constant(null), SHORT_ARRAY)).map((_, i) => {
      const { name } = this.#table();
      return this.#random(2) ? texts() : `${i === 0 ? this.#spell(name) : name}(${texts()})`;
    });
    return words.join(",");
  }

  #flag(option: string): string[] {
    return this.#random(2) ? [] : [option];
  }

  /** Whether the schema is from 26.03.1. */
  get #isNewer(): boolean {
    return this.#schema.tables.has(this.#which === "nb" ? "Transit_Router" : "Service_Monitor");
  }

  #table(): TableSchema {
    return this.#pick([...this.#schema.tables.values()]);
  }

  /**
   * Returns `name` unchanged, with different capitalization, or abbreviated. Sometimes returns an unrelated
   * word instead.
   */
  #spell(name: string): string {
    const other = this.#draw(fc.nat(11));
    if (other < 6) return name;
    if (other < 7) return name.toLowerCase();
    if (other < 8) return name.toUpperCase().replaceAll("_", "-");
    if (other < 11) return name.slice(0, 1 + this.#draw(fc.nat(name.length - 1)));
    return this.#draw(invalidName);
  }

  #column(table: TableSchema): ColumnSchema {
    return this.#pick([...table.columns.values()]);
  }

  #record(table: TableSchema): string {
    const known = NAMES[table.name] ?? ["."];
    const other = this.#draw(fc.nat(9));
    if (other < 6) return this.#pick(known);
    if (other < 7) return ".";
    if (other < 9) return this.#spellUuid(this.#draw(uuid));
    return this.#draw(text);
  }

  #spellUuid(whole: string): string {
    return this.#pick([
      whole,
      whole,
      whole.toUpperCase(),
      whole.slice(0, 8),
      whole.slice(0, 12),
      `@${whole}`,
    ]);
  }

  #ifExists(): string[] {
    return this.#random(4) ? [this.#pick(["--if-exists", "--if-exists", "--if-exists", "--may-exist"])] : [];
  }

  #columns(table: TableSchema): string[] {
    if (this.#random(2)) return [];
    const names = this.#draw(fc.array(fc.constant(null), SHORT_ARRAY)).map(() =>
      this.#random(5) ? "_uuid" : this.#spell(this.#column(table).name),
    );
    return [`--columns=${names.join(this.#pick([",", ",", " ", ", "]))}`];
  }

  #list(): string[] {
    const table = this.#table();
    const records = this.#draw(fc.array(fc.constant(null), { maxLength: 2 })).map(() => this.#record(table));
    return [...this.#ifExists(), ...this.#columns(table), "list", this.#spell(table.name), ...records];
  }

  #find(): string[] {
    const table = this.#table();
    const operators = [
      "=",
      "=",
      "=",
      "!=",
      "<",
      ">",
      "<=",
      ">=",
      "{=}",
      "{!=}",
      "{<}",
      "{>}",
      "{<=}",
      "{>=}",
    ];
    const conditions = this.#draw(fc.array(fc.constant(null), SHORT_ARRAY)).map(() => {
      const operator = this.#pick([...operators, "{in}", "{not-in}", "~"]);
      return this.#setting(this.#column(table), operator);
    });
    return [...this.#columns(table), "find", this.#spell(table.name), ...conditions];
  }

  #get(): string[] {
    const table = this.#table();
    const columns = this.#draw(fc.array(fc.constant(null), { maxLength: 3 })).map(() => {
      if (this.#random(8)) return this.#pick(["_uuid", "_UUID", "_version"]);
      const column = this.#column(table);
      const key = this.#random(column.value === null ? 12 : 2) ? `:${this.#key(column)}` : "";
      return `${this.#spell(column.name)}${key}`;
    });
    const symbol = this.#random(12) ? [`--id=${this.#pick(["@a", "@b", "x"])}`] : [];
    return [...this.#ifExists(), ...symbol, "get", this.#spell(table.name), this.#record(table), ...columns];
  }

  #set(): string[] {
    const table = this.#table();
    const columns = this.#draw(fc.array(fc.constant(null), SHORT_ARRAY)).map(() => this.#column(table));
    // Set each column only once. If a command sets both a map key and the whole map, the result differs from
    // OVN's; see differences.md.
    const settings = [...new Set(columns)].map((column) => this.#setting(column, "="));
    return [...this.#ifExists(), "set", this.#spell(table.name), this.#record(table), ...settings];
  }

  #create(ids: readonly string[]): string[] {
    const table = this.#table();
    const count = this.#pick([1, 2, 3, 5]);
    const settings = Array.from({ length: count }, () => this.#setting(this.#column(table), "="));
    const symbol = this.#random(5) ? [`--id=${this.#pick(ids)}`] : [];
    return [...symbol, "create", this.#spell(table.name), ...settings];
  }

  #destroy(): string[] {
    const table = this.#table();
    if (this.#random(8)) return ["--all", "destroy", this.#spell(table.name)];
    return [...this.#ifExists(), "destroy", this.#spell(table.name), this.#record(table)];
  }

  #add(): string[] {
    const table = this.#table();
    const column = this.#random(4) ? this.#column(table) : this.#collection(table);
    const values = this.#draw(fc.array(fc.constant(null), SHORT_ARRAY)).map(() => this.#datum(column));
    const words = ["add", this.#spell(table.name), this.#record(table), this.#spell(column.name), ...values];
    return [...this.#ifExists(), ...words];
  }

  #remove(): string[] {
    const table = this.#table();
    const column = this.#random(4) ? this.#column(table) : this.#collection(table);
    const values = this.#draw(fc.array(fc.constant(null), SHORT_ARRAY)).map(() =>
      column.value !== null && this.#random(2) ? this.#key(column) : this.#datum(column),
    );
    const words = [
      "remove",
      this.#spell(table.name),
      this.#record(table),
      this.#spell(column.name),
      ...values,
    ];
    return [...this.#ifExists(), ...words];
  }

  #clear(): string[] {
    const table = this.#table();
    const columns = this.#draw(fc.array(fc.constant(null), SHORT_ARRAY)).map(() =>
      this.#spell(this.#collection(table).name),
    );
    return [...this.#ifExists(), "clear", this.#spell(table.name), this.#record(table), ...columns];
  }

  #collection(table: TableSchema): ColumnSchema {
    const collections = [...table.columns.values()].filter(({ kind }) => kind !== "scalar");
    return collections.length > 0 ? this.#pick(collections) : this.#column(table);
  }

  /** Returns two commands in random order: one creates a row, and the other refers to that row. */
  #symbolPair(): string[][] {
    const nb = this.#which === "nb";
    const global = nb ? "IC_NB_Global" : "IC_SB_Global";
    const pairs = [
      [
        ["--id=@s", "create", "Connection", `target=${this.#pick(["x", "ptcp:1", '"a b"'])}`],
        [this.#pick(["set", "set", "add"]), global, ".", "connections"],
      ],
      [
        ["--id=@s", "create", "SSL", "private_key=k", "certificate=c", "ca_cert=a"],
        ["set", global, ".", "ssl"],
      ],
      ...(nb
        ? []
        : [
            [
              ["--id=@s", "create", "Encap", "type=geneve", "ip=1.1.1.1"],
              ["set", "Gateway", "gw1", "encaps"],
            ],
          ]),
    ];
    const [first = [], [verb = "", ...rest] = []] = this.#pick(pairs);
    const column = rest.at(-1) ?? "";
    const words = verb === "add" ? [verb, ...rest, "@s"] : [verb, ...rest.slice(0, -1), `${column}=@s`];
    return this.#random(2) ? [first, words] : [words, first];
  }

  /** Returns an argument of the form `COLUMN[:KEY]OPERATOR VALUE`. */
  #setting(column: ColumnSchema, operator: string): string {
    const name = this.#spell(column.name);
    if (column.value !== null && this.#random(2)) {
      return `${name}:${this.#key(column)}${operator}${this.#atoms(column.value, 5)}`;
    }
    const key = column.value === null && this.#random(30) ? `:${this.#draw(text)}` : "";
    return `${name}${key}${operator}${this.#datum(column)}`;
  }

  #key(column: ColumnSchema): string {
    const known = this.#pick(["a", "n", "t", "subnet", "vendor", "u", '"c d"', "é", "x", "csum"]);
    return this.#random(4) ? this.#atom(column.key) : known;
  }

  #datum(column: ColumnSchema): string {
    if (column.value === null) return this.#atoms(column.key, column.kind === "scalar" ? 12 : 3);
    if (this.#random(8)) return this.#draw(text);
    const { value } = column;
    const pairs = this.#draw(fc.array(fc.constant(null), { maxLength: 3 })).map(
      () => `${this.#key(column)}${this.#pick(["=", "=", "=", " = ", ":"])}${this.#atom(value)}`,
    );
    return this.#bracket(pairs, "{", "}");
  }

  /** Usually returns a single atom. With a probability of 1/`oneIn`, returns any number of atoms. */
  #atoms(base: BaseType, oneIn: number): string {
    if (!this.#random(oneIn)) return this.#atom(base);
    const atoms = this.#draw(fc.array(fc.constant(null), { maxLength: 3 })).map(() => this.#atom(base));
    return this.#bracket(atoms, "[", "]");
  }

  #bracket(elements: readonly string[], open: string, close: string): string {
    const joined = elements.join(this.#pick([",", ",", " ", ", ", " ,"]));
    const other = this.#draw(fc.nat(9));
    if (other === 0) return `${open}${joined}`;
    if (other === 1) return `${joined}${close}`;
    if (other < 5) return joined;
    return other < 7 ? `${open} ${joined} ${close}` : `${open}${joined}${close}`;
  }

  #atom(base: BaseType): string {
    if (this.#random(10)) return this.#draw(text);
    switch (base.type) {
      case "integer":
        return this.#pick([
          "0",
          "1",
          "2",
          "7",
          "1000",
          "32767",
          "32768",
          "16711681",
          "-1",
          "65535",
          "60000",
          " 5",
          "+5",
        ]);
      case "real":
        return this.#pick(["0", "1.5", "-2e3", ".5"]);
      case "boolean":
        return this.#pick(["true", "false", "yes", "no", "on", "off", "1", "0"]);
      case "uuid":
        return this.#spellUuid(this.#draw(uuid));
      case "string":
        return this.#string(base);
    }
  }

  #string(base: BaseType): string {
    if (base.enum !== null && !this.#random(6)) return String(this.#pick(base.enum));
    const value = this.#draw(fc.oneof(fc.constantFrom("a", "b", "ts1", "gw1", "x", "p1"), text));
    return this.#random(4) ? JSON.stringify(value) : value;
  }
}
