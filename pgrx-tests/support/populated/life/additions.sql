-- A user's own policy, column and index on a module's table.
CREATE POLICY mine ON founders.cohorts FOR SELECT TO anon USING (name = 'Spring');
ALTER TABLE founders.cohorts ADD COLUMN colour text DEFAULT 'green';
CREATE INDEX cohorts_colour_mine ON founders.cohorts (colour);
