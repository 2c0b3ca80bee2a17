/**
 * The pages: what each one shows, and the templates that render it. Changes are made by the other
 * packages.
 */
@NullMarked
package dev.mainstay.server.pages;

import org.jspecify.annotations.NullMarked;
