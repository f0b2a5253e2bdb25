ALTER TABLE pricebooks DROP COLUMN example;
