// Package lensbench tests every lens on claim sets with known answers. It measures
// accuracy, coverage, time, and how well disagreement predicts a wrong answer.
//
// Its tests also simulate reviews on an index, without a cluster. With -review-runs they measure what offered
// rules gain, and with -offer-runs how often an accepted offer lowers the share of right answers.
//
// The claim sets are not part of this repository: the flights of the Raha
// project, Evidence Inference 2.0, and potential drug-drug interactions.
package lensbench
