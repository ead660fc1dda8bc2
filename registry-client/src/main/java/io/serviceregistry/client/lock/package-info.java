/** Sessions, distributed locks with fencing tokens, and leader elections. */
@NullMarked
package io.serviceregistry.client.lock;

import org.jspecify.annotations.NullMarked;
