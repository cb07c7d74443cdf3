/** Cairn's own gRPC service for operators. */
@NullMarked
package io.cairn.etcd.admin;

import org.jspecify.annotations.NullMarked;
