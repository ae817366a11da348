CREATE TABLE orders (item text PRIMARY KEY, token uuid DEFAULT gen_random_uuid(), placed timestamptz DEFAULT now());
CREATE TABLE outbox (item text PRIMARY KEY);
