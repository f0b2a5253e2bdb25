-- True for the rates of a PriceBook with spec.example. A month with charges at such rates does not close until it is re-rated.
ALTER TABLE pricebooks ADD COLUMN example BOOLEAN NOT NULL DEFAULT false;
