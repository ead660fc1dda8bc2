/** The means to declare a setting, and its value types, such as addresses, durations and sizes, with their parsers and error messages. */
@NullMarked
package io.serviceregistry.node.config.value;

import org.jspecify.annotations.NullMarked;
