/** Signs a person in at an OpenID Connect provider, and stores and renews the tokens. */
@NullMarked
package io.serviceregistry.cli.login;

import org.jspecify.annotations.NullMarked;
