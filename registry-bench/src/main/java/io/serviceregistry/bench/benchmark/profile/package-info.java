/** CPU and allocation profiles of nodes under load, recorded with JDK Flight Recorder and summarized as text. */
@NullMarked
package io.serviceregistry.bench.benchmark.profile;

import org.jspecify.annotations.NullMarked;
