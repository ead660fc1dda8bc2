/** Terminal output: printing, tables, colors, durations and progress. The subpackages format results as text and as JSON. */
@NullMarked
package io.serviceregistry.cli.output;

import org.jspecify.annotations.NullMarked;
