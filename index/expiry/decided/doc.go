// Package decided tells expiry which claims agree with the decision on their question. Those who plan use it. It is
// apart from package expiry because it needs the rules of answers, on which applying the log must never depend.
package decided
