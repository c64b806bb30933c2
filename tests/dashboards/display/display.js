// Reads one JSON request from each line of standard input, and answers each with one line. A request has a panel's
// field configuration and some values, and the answer has the name, text and colour that Grafana gives each.
import { createRequire } from "node:module";
import { createInterface } from "node:readline";
import { JSDOM } from "jsdom";

// Grafana's package looks at the browser while it is loaded, and only its CommonJS build loads in Node.
const { window } = new JSDOM("", { url: "http://localhost/" });
for (const name of ["window", "document", "navigator", "localStorage"]) {
  Object.defineProperty(globalThis, name, { value: window[name], configurable: true });
}
const grafana = createRequire(import.meta.url)("@grafana/data");
const { createTheme, fieldMatchers, FieldType, formattedValueToString, getDisplayProcessor } = grafana;

const theme = createTheme();

/** The names of the theme's colours, by their codes. Every shade of a hue has the name of the hue. */
const colourNames = new Map([[theme.visualization.getColorByName("text"), "text"]]);
colourNames.set(theme.visualization.getColorByName("gray"), "gray");
colourNames.set(theme.visualization.getColorByName("transparent"), "transparent");
for (const hue of theme.visualization.hues) {
  for (const shade of hue.shades) {
    colourNames.set(shade.color, hue.name);
  }
}

/** Returns the configuration of one series. */
function configOf({ defaults, overrides }, { refId, name, labels, value }) {
  const field = { name, labels, type: FieldType.number, config: { displayNameFromDS: name }, values: [value] };
  const frame = { refId, fields: [field], length: 1 };

  const config = structuredClone(defaults);
  for (const { matcher, properties } of overrides) {
    if (fieldMatchers.get(matcher.id).get(matcher.options)(field, frame, [frame])) {
      Object.assign(config, Object.fromEntries(properties.map(({ id, value }) => [id, value])));
    }
  }

  // JSON has no infinity, so a dashboard's first threshold is null until Grafana loads it.
  config.thresholds.steps[0].value = -Infinity;
  return config;
}

/** A colour from a palette depends on the other series, so it is left out. */
function display(fieldConfig, series) {
  const config = configOf(fieldConfig, series);
  const name = config.displayName?.replace(/\$\{__field\.labels\.(\w+)\}/g, (_, key) => series.labels?.[key]);
  const field = { name: name ?? series.name, type: FieldType.number, config, values: [series.value] };

  const shown = getDisplayProcessor({ field, theme })(series.value);
  const colour = config.color.mode.startsWith("palette") ? "" : (colourNames.get(shown.color) ?? shown.color);
  return { name: field.name, text: formattedValueToString(shown), colour };
}

for await (const line of createInterface({ input: process.stdin })) {
  const { fieldConfig, values } = JSON.parse(line);
  process.stdout.write(`${JSON.stringify(values.map((value) => display(fieldConfig, value)))}\n`);
}
