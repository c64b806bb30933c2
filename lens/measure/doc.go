// Package measure reads what one value of a claim says, so that values that mean
// the same can be compared. It never changes a value: package lens groups values
// by their readings when a question is asked.
//
// Without a description of the predicate, most values are read as their Fold:
//   - Letter case, white space around and repeated inside, and compatibility forms
//     of characters do not matter, where the form says nothing: full-width digits
//     are digits, but 10² is not 102 and 1½ is not 11/2.
//   - A reference equals a text of the same name.
//   - A number or boolean equals a text that is its shortest spelling without an
//     exponent: 44.2 and "44.2", true and "true", but not 3.1 and "3.10".
//
// These need no description either:
//   - A number or range with a unit or a currency is an amount: 42 days is 6 weeks,
//     and 150k EUR is €150,000. Currencies are not converted, and $ is not USD.
//   - A unit is read as people mean it, or not at all. 500 MG is 500 mg, but 5 MT,
//     8 Gb, 4K, 09L and 1.200 EUR stay texts. In a text, a unit after a number keeps
//     its case where that matters: "5 mW peak" is not "5 MW peak".
//   - The words unknown and none equal the references stemedb:unknown and stemedb:none,
//     and fit every type. Phrases such as N/A and "not reported" equal unknown, except in a code, and so do a lone
//     dash and NULL. Imports and matching take their marks for a missing value from the same table (unknown.go).
//   - A whole number before an unknown word is a count, whose unit is that word: 7,500 employees is 7500 employees.
//   - A complete date that can mean only one day or time is a date.
//   - Everyday wording is read as its usual spelling: yes as true, 1.2 million and 1,200,000 as
//     1200000, about 35 as 35, and 2 pm as 14:00. 5m, 1,200 and almost 35 stay as they are, and
//     so does everything that is described as a text, an entity or a code.
//
// Equal readings are exact. Reader.Conversions finds the amounts that agree only after
// rounding, such as 8848 m and 29,029 ft.
//
// With a description (assertion.Schema), a Reader reads values by its type:
//   - Numbers may be texts, in the description's unit or one that converts to it:
//     "44.2 %" and 44.2 are equal where the unit is %, and "0.442" is 0.442 % there.
//     A number with any other unit is an amount, but does not fit the description.
//   - Units are UCUM codes, usual symbols and English names, and products and
//     quotients of them: µg/kg, mmHg, miles per hour. 1 h 30 min is 1.5 h. Codes
//     that most people write for something else (ML, Mg, mt, ct) are read only where
//     the description has them. Where the unit is a currency, a sum in it is a plain number:
//     €39.90 is 39.9 under EUR, and $5 is 5 under USD or CAD.
//   - 1,234.5, 1 234.5 and 1'234.5 have thousands. A single comma or point before
//     three digits may be either mark: 1,234 is 1234, and 1.234 is a little more than
//     one, unless the description has decimal_comma, which swaps the two. 44,2 is 44.2
//     everywhere.
//   - 40–48 %, 40 to 48, between 40 and 48, <0.1, ≥ 5 and up to 3 are ranges. About
//     and ~ are passed over.
//   - Dates are those of ISO 8601 and RFC 3339, 5 March 2024, March 5, 2024, and
//     05/03/2024 where the description has date_order or one of the two is above 12.
//     A year or month is the range of its days, and a day that of its times.
//     A time is an instant, but lies in the day that is written (Reader.Within).
//     A time at midnight is its day. Years keep their sign (-1200 or 1200 BC), 1880s is
//     a decade, and Wikidata's +1883-00-00T00:00:00Z is a year.
//   - Booleans may be true and false, yes and no, their first letters, or 1 and 0, in any letter case.
//   - Codes are equal if every character is; texts and entities if their folds are.
//   - With loose_text, accents, punctuation and spaces do not matter either. Symbols do, and so
//     does punctuation that belongs to a number (1.5, -3) or a short name (C#, A-). Marks stay in
//     scripts in which they make another letter. × is x, and a number of seven or more digits that
//     begins with + or 0 loses its spaces, hyphens and brackets. A code loses only its spaces, brackets and inner hyphens.
//   - A value that is none of the type is read as a text.
//
// A Checker says which values a schema rules out, an Order how it ranks them, and CompareSchemas which ones a new schema
// would change. No answer depends on these, nor on the readers of WithDecimalPoint, which serve conditions.
//
// The package is pure, and no text makes it panic or take long: one of more than
// 128 bytes is no number and no date. A change of what a value reads as changes
// answers, so it is a new version of the rules that receipts name. NewVersion9Reader, NewVersion6Reader, NewVersion5Reader,
// NewFormerReader, NewLiteralReader and NewLegacyReader keep the readings of the versions 0.9 down to 0.2.
//
// Edge cases:
//   - Counts of one word, such as 7500 employees, compare as numbers, but 12 b and 007 agents are no counts.
//   - A time agrees with the day that is written in it, whatever its offset.
//   - A request's tolerance applies between different units only if the schema has a unit.
package measure
