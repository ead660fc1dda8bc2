/** Value types of the node configuration, such as addresses, URLs, durations and sizes, with their parsers and error messages. */
@NullMarked
package io.serviceregistry.node.config.value;

import org.jspecify.annotations.NullMarked;
