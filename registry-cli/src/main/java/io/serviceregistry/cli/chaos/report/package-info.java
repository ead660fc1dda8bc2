/** The result of a chaos run as text, as JSON and as an HTML page. */
@NullMarked
package io.serviceregistry.cli.chaos.report;

import org.jspecify.annotations.NullMarked;
