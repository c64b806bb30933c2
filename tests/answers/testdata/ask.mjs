// Asks through the TypeScript SDK: see sdk in sdks_test.go.
import { createInterface } from "node:readline";
import { Client, Memory } from "../../../sdk/typescript/dist/index.js";

const client = new Client(process.argv[2]);
const memory = new Memory(process.argv[2]);
const texts = (values) => values.map(({ text }) => text);

for await (const line of createInterface({ input: process.stdin })) {
  const { value, ...question } = JSON.parse(line);
  if (value !== undefined) await memory.remember(question.subject, question.predicate, value, "typescript");
  const facts = question.as_of ? [] : await memory.recall(`${question.subject} ${question.predicate}`);
  const recalled = facts.map(({ subject, text, verdict, shown, against }) => ({
    subject,
    text,
    verdict,
    shown: texts(shown),
    against: texts(against),
  }));
  console.log(JSON.stringify({ answer: await client.answer(question), recalled }));
}
