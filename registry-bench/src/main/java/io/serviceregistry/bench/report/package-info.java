/**
 * Summaries and output of benchmark results: text tables, JSON, latency histograms and paired comparisons. Only the JSON writer and the
 * description of the machine perform I/O.
 */
@NullMarked
package io.serviceregistry.bench.report;

import org.jspecify.annotations.NullMarked;
