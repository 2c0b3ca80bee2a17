/**
 * The JSON documents that users script against, as records. Component names and their order are
 * part of the contract, and a null component is omitted.
 */
@NullMarked
package dev.mainstay.operations.json;

import org.jspecify.annotations.NullMarked;
