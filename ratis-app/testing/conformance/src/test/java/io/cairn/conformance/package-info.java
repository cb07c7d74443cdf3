/** Verifies that etcd clients see the same behavior from Cairn as from etcd. */
@NullMarked
package io.cairn.conformance;

import org.jspecify.annotations.NullMarked;
