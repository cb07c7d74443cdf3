/**
 * The wire protocol between clients and peers. The messages and gRPC stubs are generated from the module's
 * {@code .proto} files into the subpackages, so start with those files.
 */
@NullMarked
package io.cairn.api;

import org.jspecify.annotations.NullMarked;
