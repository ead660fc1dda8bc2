/** Files that people edit. */
@NullMarked
package io.serviceregistry.cli.text;

import org.jspecify.annotations.NullMarked;
