/**
 * Workarounds for Ratis 3.3.0 storage: missing fsyncs and checksums, and validation of the log before Ratis reads it.
 * docs/internals/ratis.md lists each with its test.
 */
@NullMarked
package io.cairn.consensus.ratis.storage;

import org.jspecify.annotations.NullMarked;
