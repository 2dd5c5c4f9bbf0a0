-- Fills "coming" with salaries in four uneven dimensions. The rare levels and countries earn much less.
SELECT setseed(0.7);
INSERT INTO coming (value, a, b, c, d)
SELECT round(160000 * (1 - 0.15 * level) / (1 + 0.3 * ln(1 + country)) * (0.5 + random())), level, country, title, size
FROM (SELECT floor(4 * random() ^ 3) AS level, floor(40 * random() ^ 14) AS country, floor(12 * random() ^ 3) AS title, floor(3 * random() ^ 8) AS size
      FROM generate_series(1, 600) OFFSET 0) AS person;
