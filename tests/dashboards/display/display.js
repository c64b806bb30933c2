// Reads one JSON request from each line of standard input, and answers each with one line. A request has a panel's
// field configuration and some values, and the answer has the text and the colour that Grafana gives each value.
import { createRequire } from "node:module";
import { createInterface } from "node:readline";
import { JSDOM } from "jsdom";

// Grafana's package looks at the browser while it is loaded, and only its CommonJS build loads in Node.
const { window } = new JSDOM("", { url: "http://localhost/" });
for (const name of ["window", "document", "navigator", "localStorage"]) {
  Object.defineProperty(globalThis, name, { value: window[name], configurable: true });
}
const { createTheme, FieldType, formattedValueToString, getDisplayProcessor } = createRequire(import.meta.url)(
  "@grafana/data",
);

const theme = createTheme();

/** The names of the theme's colours, by their codes. Every shade of a hue has the name of the hue. */
const colourNames = new Map([[theme.visualization.getColorByName("text"), "text"]]);
colourNames.set(theme.visualization.getColorByName("gray"), "gray");
for (const hue of theme.visualization.hues) {
  for (const shade of hue.shades) {
    colourNames.set(shade.color, hue.name);
  }
}

/** Returns the configuration of the series of one query. */
function configOf({ defaults, overrides }, refId) {
  const config = structuredClone(defaults);
  for (const { matcher, properties } of overrides) {
    if (matcher.id !== "byFrameRefID") {
      throw new Error(`display.js cannot apply an override with the matcher ${matcher.id}`);
    }
    if (matcher.options === refId) {
      Object.assign(config, Object.fromEntries(properties.map(({ id, value }) => [id, value])));
    }
  }
  // JSON has no infinity, so a dashboard's first threshold is null until Grafana loads it.
  config.thresholds.steps[0].value = -Infinity;
  return config;
}

/** A colour from a palette only tells series apart, so it is left out. */
function display(fieldConfig, { refId, name, value }) {
  const config = configOf(fieldConfig, refId);
  const field = { name, type: FieldType.number, config, values: [value] };
  const shown = getDisplayProcessor({ field, theme })(value);
  const colour = config.color.mode.startsWith("palette") ? "" : (colourNames.get(shown.color) ?? shown.color);
  return { text: formattedValueToString(shown), colour };
}

for await (const line of createInterface({ input: process.stdin })) {
  const { fieldConfig, values } = JSON.parse(line);
  process.stdout.write(`${JSON.stringify(values.map((value) => display(fieldConfig, value)))}\n`);
}
