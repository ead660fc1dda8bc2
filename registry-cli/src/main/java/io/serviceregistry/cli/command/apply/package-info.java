/** The commands that apply and export configuration files. */
@NullMarked
package io.serviceregistry.cli.command.apply;

import org.jspecify.annotations.NullMarked;
