/** OpenTelemetry tracing. The library is neither loaded nor required while tracing is off. */
@NullMarked
package io.cairn.server.trace;

import org.jspecify.annotations.NullMarked;
